namespace Coordination.Formats;

/// <summary>An election whose leaders have often ended abnormally in the last minutes, by its timeline.</summary>
/// <param name="Name">The full name.</param>
/// <param name="Abnormal">The number of leaderships that expired, crashed, failed or were removed.</param>
/// <param name="Failed">The number of those whose work failed.</param>
/// <param name="LastAbnormal">The description of the last one.</param>
internal sealed record UnstableElection(string Name, long Abnormal, long Failed, string LastAbnormal)
{
    public const string Prefix = "elections/";

    /// <summary>Resignations and handovers do not count, so a deployment is no reason for a warning.</summary>
    public const int AbnormalMin = 3;

    public static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    public Finding ToFinding() => (Failed >= AbnormalMin
        ? Finding.Warning(
            Problem.LeaderFails, Name,
            $"The leader's work of {Name} failed {Failed} times in {Period.TotalMinutes} minutes. Last ending: {LastAbnormal}",
            "Read the log of its process. 'coordctl history NAME' shows each leader and its error.")
        : Finding.Warning(
            Problem.LeaderChangesOften, Name,
            $"{Name} lost its leader {Abnormal} times in {Period.TotalMinutes} minutes. Last ending: {LastAbnormal}",
            "'coordctl history NAME' shows why. If leases expire, look for pauses of the process, or raise the TTL.")) with
    {
        Page = "operations/timelines.md",
    };
}
