namespace Coordination.Formats;

/// <summary>The keys <c>services-checks/MEMBER</c> of the members that run health checks. Each line is a failing instance.</summary>
internal static class CheckReports
{
    public const string Group = "services-checks";

    /// <summary>The further line of a member to which most instances do not reply, so that it suspects its own network.</summary>
    public const string Doubt = "doubt";
}
