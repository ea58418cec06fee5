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

    private bool HasShardErrors => Name.EndsWith(ShardNames.Errors, StringComparison.Ordinal);

    /// <summary>Returns a finding for each election. The shards of a service lose their owner together, so they share one.</summary>
    public static IEnumerable<Finding> ToFindings(IEnumerable<UnstableElection> elections) =>
        from election in elections
        group election by election.HasShardErrors ? election.Name : ShardNames.FindService(election.Name) ?? election.Name into alike
        select alike.MaxBy(static one => one.Abnormal)!.ToFinding(others: alike.Count() - 1) with { Page = "operations/timelines.md" };

    private Finding ToFinding(int others)
    {
        var shards = others > 0 ? $", and so did {others} more of the service's shards" : "";
        var rest = $"in {Period.TotalMinutes} minutes{shards}. Last ending: {LastAbnormal}";
        return Failed >= AbnormalMin
            ? Finding.Warning(
                Problem.LeaderFails, Name,
                HasShardErrors ? $"The shards of {ShardNames.FindService(Name)} failed at least {Failed} times {rest}"
                    : $"The leader's work of {Name} failed {Failed} times {rest}",
                "Read the log of its process. 'coordctl history NAME' shows each leader and its error.")
            : Finding.Warning(
                Problem.LeaderChangesOften, Name, $"{Name} lost its leader {Abnormal} times {rest}",
                "'coordctl history NAME' shows why. If leases expire, look for pauses of the process, or raise the TTL.");
    }
}
