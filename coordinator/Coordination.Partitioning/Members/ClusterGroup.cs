using Coordination.Replication;
using Coordination.Replication.Members;
using Coordination.Replication.Metadata;
using Coordination.Replication.Proposals;

namespace Coordination.Partitioning.Members;

/// <summary>Makes the group of partition 0 match the members in the cluster's metadata. It is a duty of its leader's keeper.</summary>
internal sealed partial class ClusterGroup(ClusterMembers cluster, ILogger<ClusterGroup> logger)
{
    /// <summary>Returns whether the group lacks a change.</summary>
    public bool IsOutdated(PartitionReplica replica) =>
        MemberRows.HaveChanged(replica.View.Metadata) && !WantedOf(cluster.All).AreReached(replica.GetMembers());

    /// <summary>
    /// Makes the next change. Reads the members from the leader first: a new leader may not have applied the last changes yet, and would
    /// undo them.
    /// </summary>
    public async Task ChangeAsync(PartitionReplica replica, CancellationToken stopping)
    {
        var read = await replica.Metadata.ReadAsync().WaitAsync(stopping);
        if (read.IsConfirmed && replica.Planner.Reconcile(WantedOf(cluster.Read(read.Snapshot))) is var (step, ending)
            && await ending.WaitAsync(stopping) is not ProposalEnd.NotCaughtUp and var end)
        {
            LogChanged(Names(step.AddLearners), Names(step.Promote), Names(step.Demote), Names(step.Remove), end);
        }
    }

    private static WantedMembers WantedOf(IReadOnlyList<ClusterMember> members) => new(
        [.. members.Where(static member => member.IsVoter).Select(static member => member.Id).Order()],
        [.. members.Where(static member => !member.IsVoter).Select(static member => member.Id).Order()])
    {
        Witnesses = [.. members.Where(static member => member.IsWitness).Select(static member => member.Id)],
    };

    private static string Names(IReadOnlyList<ulong> members) => string.Join(", ", members.Select(static member => $"{member:x}"));

    [LoggerMessage(
        3048, LogLevel.Information,
        "changing the members of the cluster: added [{Added}], given a vote [{Promoted}], demoted [{Demoted}], removed [{Removed}]: {End}")]
    private partial void LogChanged(string added, string promoted, string demoted, string removed, ProposalEnd end);
}
