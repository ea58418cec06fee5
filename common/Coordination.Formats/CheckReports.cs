namespace Coordination.Formats;

/// <summary>The keys <c>services-checks/MEMBER</c> of the members that run health checks. Each line is a failing instance.</summary>
internal static class CheckReports
{
    public const string Group = "services-checks";

    /// <summary>An extra line in a report. The member adds it while most instances time out, because its own network may be down.</summary>
    public const string Doubt = "doubt";
}
