using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Raft.Roles;
using Coordination.Replication.Network;

namespace Coordination.Replication.Health;

/// <summary>
/// Prevents elections while heartbeats wait behind large entries on a slow link: arriving bytes count as a heartbeat of round 0, or as the
/// response to one. That round confirms no read. After the timeout of a request, better connected members may take over. Only the replica's
/// loop uses it.
/// </summary>
internal sealed class CongestedLinks(RaftNode node, PartitionId partition, IReplicaNetwork? network, PartitionReplicaOptions options)
{
    private readonly long _silentTicksMax = (long)(options.RequestTimeout / options.TickInterval);
    private long _silentTicks;
    private (Term Term, LogIndex Index, long Tick) _awaited;
    private long _measuredTick;
    private long _commitDelayTicks;

    /// <summary>Returns the ticks that an entry had waited for a majority; 0 if that was not measured lately. Thread-safe.</summary>
    public long FindCommitDelay(long tick, long gapTicksMax) =>
        tick - Volatile.Read(ref _measuredTick) > gapTicksMax ? 0 : Volatile.Read(ref _commitDelayTicks);

    /// <summary>Follows one entry at a time on the leader, from when it is durable there until it is committed.</summary>
    public void MeasureCommitDelay(long tick, long gapTicksMax)
    {
        if (node.Role != ReplicaRole.Leader || _awaited.Term != node.Term || _awaited.Index <= node.Committed
            || tick - _measuredTick > gapTicksMax)
        {
            _awaited = (node.Term, node.GetStatus().Durable, tick);
        }

        Volatile.Write(ref _commitDelayTicks, tick - _awaited.Tick);
        Volatile.Write(ref _measuredTick, tick);
    }

    /// <summary>Called after the core has processed a message.</summary>
    public void OnReceived(Message message)
    {
        if (message.From == node.Leader || message is HeartbeatResponse { Round: > 0 } or AppendAccepted)
        {
            _silentTicks = 0;
        }
    }

    public void OnTicks(int ticks) => _silentTicks += ticks;

    /// <summary>Called at each tick at which a member's messages are arriving slowly.</summary>
    public void OnCongested(ReplicaId member)
    {
        if (_silentTicks > _silentTicksMax)
        {
            return;
        }

        if (node.Role == ReplicaRole.Leader)
        {
            node.Step(new HeartbeatResponse(member, node.Id, node.Term, Round: 0));
        }
        else if (member == node.Leader)
        {
            // A sleeping follower responds too, because the message that wakes it may be among those that wait.
            network?.Send(partition, new HeartbeatResponse(node.Id, member, node.Term, Round: 0));
            if (!node.IsQuiesced)
            {
                node.Step(new HeartbeatRequest(member, node.Id, node.Term, LogIndex.None, Round: 0));
            }
        }
    }
}
