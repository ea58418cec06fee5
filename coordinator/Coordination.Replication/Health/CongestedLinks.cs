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
