using Coordination.Partitioning.Maps;
using Coordination.Replication.Members;
using Coordination.Silo.Partitions;

namespace Coordination.Partitioning.Members;

/// <summary>What the replicas of a partition say about themselves, including those that leave it.</summary>
/// <param name="Entry">The partition.</param>
/// <param name="ByMember">The reports of the replicas that have responded.</param>
internal sealed record GroupReports(PartitionEntry Entry, IReadOnlyDictionary<ulong, ReplicaReport> ByMember)
{
    /// <summary>Gets the replicas that have a vote and data. The target of a move has neither until it has caught up.</summary>
    public IEnumerable<ulong> FullVoters => Voters.Where(member => member != Entry.Witness);

    private IEnumerable<ulong> Voters =>
        ByMember.Where(static one => one.Value is { IsLearner: false, VoterCount: not 0 }).Select(static one => one.Key);

    /// <summary>Asks some of the replicas.</summary>
    public static async Task<GroupReports> ReadAsync(IReplicaRequests replicas, PartitionEntry entry, Func<ulong, bool> isAsked)
    {
        ulong[] asked = [.. entry.Voters.Union(entry.Leaving ?? []).Where(isAsked)];
        var answers = await Task.WhenAll(asked.Select(FindAsync)).ConfigureAwait(false);
        return new GroupReports(entry, asked.Zip(answers).Where(static one => one.Second is not null)
            .ToDictionary(static one => one.First, static one => one.Second!));

        async Task<ReplicaReport?> FindAsync(ulong member)
        {
            try
            {
                return await replicas.GetReportAsync(new ReplicaAddress(entry.Id, member)).ConfigureAwait(false);
            }
            catch (MemberUnreachableException)
            {
                return null;
            }
        }
    }

    /// <summary>Returns the report of a leader with data, or null. A witness with a cut log cannot bring a replica up to date.</summary>
    public ReplicaReport? FindLeader() => ByMember
        .FirstOrDefault(one => one.Key != Entry.Witness && one.Value.Leader == one.Key && one.Value.Term == ByMember.Values.Max(TermOf))
        .Value;

    /// <summary>Returns whether a majority of the voters has the log up to an index without a member, and one of them has data.</summary>
    public bool CanDoWithout(ulong removed, ulong index)
    {
        var current = Voters.Where(member => member != removed && ByMember[member].CommittedIndex >= index).ToList();
        return FindLeader() is { } leader && current.Intersect(FullVoters).Any() && current.Count >= Majority.Of(CountVoters(leader));
    }

    /// <summary>Returns whether the group leads or can elect a leader. During a move, only a leader proves that.</summary>
    public bool HasMajority() => FindLeader() is { } leader
        ? Voters.Count() >= Majority.Of(CountVoters(leader))
        : !Entry.IsChanging && FullVoters.Count() >= Majority.Of(Entry.Voters.Count);

    private static ulong TermOf(ReplicaReport report) => report.Term;

    private int CountVoters(ReplicaReport leader) => leader.VoterCount is > 0 and var count ? count : Entry.Voters.Count;
}
