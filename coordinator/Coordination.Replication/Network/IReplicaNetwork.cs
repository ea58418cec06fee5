using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Space;

namespace Coordination.Replication.Network;

/// <summary>
/// Connects the replicas of a host with those of other members. The replicas' loops call it concurrently. Implementations must not block or
/// throw.
/// </summary>
public interface IReplicaNetwork
{
    /// <summary>
    /// Sends a message to the replica of <paramref name="partition"/> on the member given in the message. Messages to a receiver stay in
    /// order. Lost messages are reported by <see cref="PartitionHost.Lost"/>.
    /// </summary>
    void Send(PartitionId partition, Message message);

    /// <summary>
    /// Sends the files of a directory to the replica given in the message, and then the message itself (<see
    /// cref="PartitionHost.Installing"/>). Has no timeout, and never throws.
    /// </summary>
    /// <returns>True if the complete snapshot arrived; false also after a cancellation.</returns>
    Task<bool> SendSnapshotAsync(PartitionId partition, InstallSnapshot message, string directory, CancellationToken cancellation);

    /// <summary>
    /// Forwards commands to the leader, which proposes them in order (<see cref="PartitionHost.AcceptAsync"/>). Returns their position in
    /// the log. Each replica learns the results when it applies the entries.
    /// </summary>
    Task<ForwardPosition> ForwardAsync(ReplicaId leader, PartitionId partition, IReadOnlyList<ReadOnlyMemory<byte>> commands);

    /// <summary>
    /// Sends a request for a lease to the leader (<see cref="PartitionHost.AnswerAsync"/>). The result is not confirmed without a response.
    /// </summary>
    Task<LeaseAnswer> AskAsync(ReplicaId leader, PartitionId partition, LeaseQuestion question);

    /// <summary>
    /// Sends a batch of renewals to the leader (<see cref="PartitionHost.RenewAsync"/>). Returns the time to live of each lease in seconds,
    /// 0 if it does not exist, or a negative number if it must be renewed separately. Only a confirmed leader returns results.
    /// </summary>
    Task<long[]> RenewAsync(ReplicaId leader, PartitionId partition, long[] leases, bool canWait);

    /// <summary>Reports the state of this member's disk to another one (<see cref="MemberDisks.Receive"/>). Can be lost.</summary>
    void ReportDisk(ReplicaId member, DiskState state);

    /// <summary>Reports to another member that a replica waits for disk space. Can be lost.</summary>
    void ReportShortage(ReplicaId member, DiskShortage shortage)
    {
    }

    /// <summary>Reports to another member the space that a full disk has left for tombstones. Can be lost.</summary>
    void ReportDeletionRoom(ReplicaId member, long bytes)
    {
    }

    /// <summary>Reports to another member the space that clients' writes can still take on a nearly full disk. Can be lost.</summary>
    void ReportUsableSpace(ReplicaId member, long bytes)
    {
    }

    /// <summary>Reports this member's health to another one (<see cref="MemberHealth.Receive"/>). Can be lost.</summary>
    void ReportHealth(ReplicaId member, HealthReport report);

    /// <summary>Returns whether there is a connection to a member.</summary>
    bool IsConnected(ReplicaId member);

    /// <summary>Returns when the connection to a member was opened; null without one.</summary>
    DateTimeOffset? FindConnectionStart(ReplicaId member) => IsConnected(member) ? DateTimeOffset.MinValue : null;

    /// <summary>Returns whether messages of a member are arriving slowly, so that its later ones wait. Called once per tick.</summary>
    bool PollCongestion(ReplicaId member) => false;

    /// <summary>Returns whether each batch of a member's messages or requests takes a tick or longer. Called once per tick.</summary>
    bool PollSlowInput(ReplicaId member) => false;

    /// <summary>Returns whether a member is late with its response to a ping, so that data may not reach it.</summary>
    bool IsPingOverdue(ReplicaId member) => false;

    /// <summary>Called at each tick while the disk does not respond. Replaces receiving threads that wait for it.</summary>
    void ReplaceBlockedThreads()
    {
    }
}
