using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Planning;

namespace Coordination.Replication;

/// <summary>The result of a leadership transfer.</summary>
public enum LeadershipTransferEnd
{
    /// <summary>The target member is the leader.</summary>
    Done,

    /// <summary>This replica is not the leader. Nothing changed.</summary>
    NotLeader,

    /// <summary>The target member is not a voter. Nothing changed.</summary>
    InvalidTarget,

    /// <summary>The target did not become the leader within two election timeouts. Proposals are accepted again.</summary>
    TimedOut,
}

/// <summary>Transfers the leadership of a partition (Raft thesis, 3.10). Thread-safe.</summary>
internal sealed class LeadershipTransfer(ReplicaLoop loop, ReplicaPlanner planner, PartitionReplicaOptions options, TimeProvider time)
{
    public async Task<LeadershipTransferEnd> ToAsync(ulong target)
    {
        var status = await loop.QueryCoreAsync(node => node.TransferLeadership(new ReplicaId(target))).ConfigureAwait(false);
        return status switch
        {
            ProposalStatus.NotLeader => LeadershipTransferEnd.NotLeader,
            ProposalStatus.InvalidTransferTarget => LeadershipTransferEnd.InvalidTarget,
            _ => await WaitForAsync(target).ConfigureAwait(false),
        };
    }

    /// <summary>Transfers leadership to the member that the planner chooses, if any.</summary>
    public async Task ToBestAsync(bool isLeaving, IReadOnlyList<ulong> preferred)
    {
        var target = await loop.QueryCoreAsync(node => planner.StartTransfer(node, isLeaving, preferred)).ConfigureAwait(false);
        if (target != 0)
        {
            await WaitForAsync(target).ConfigureAwait(false);
        }
    }

    private async Task<LeadershipTransferEnd> WaitForAsync(ulong target)
    {
        var began = time.GetTimestamp();
        while (loop.Published.Leader != target)
        {
            if (loop.IsStopped || time.GetElapsedTime(began) > 2 * options.ElectionTimeoutTicks * options.TickInterval)
            {
                return LeadershipTransferEnd.TimedOut;
            }

            await Task.Delay(options.TickInterval / 4, time).ConfigureAwait(false);
        }

        return LeadershipTransferEnd.Done;
    }
}
