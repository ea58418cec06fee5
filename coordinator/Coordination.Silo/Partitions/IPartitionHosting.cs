using Coordination.Silo.Serving;

namespace Coordination.Silo.Partitions;

/// <summary>
/// The node's replicas, as seen by the grains of its silo. The replicas belong to the node and keep running when the silo is replaced.
/// Thread-safe. Implementations must not block the calling thread.
/// </summary>
public interface IPartitionHosting
{
    /// <summary>Gets the id of this node's member.</summary>
    ulong MemberId { get; }

    /// <summary>Gets the API of the node; null while it serves no clients.</summary>
    IStoreService? Service => null;

    /// <summary>Gets a value that indicates whether each silo has the id of its member as its name. An application names its own.</summary>
    bool NamesSilosById => true;

    /// <summary>Returns the default name of a member's silo, by which silos of earlier releases find it.</summary>
    string GetSiloName(ulong member) => ReplicaAddress.NameOf(member);

    /// <summary>Returns whether a replica of a partition runs here.</summary>
    bool HasReplica(uint partition);

    /// <summary>
    /// Lets a grain run the keeper of its replica, which creates, maintains and deletes the replica as the partition map says. The keeper
    /// reads the map itself, so no caller can delete a replica that is needed. Returns false while the node starts or stops.
    /// </summary>
    bool TryAttach(uint partition, IReplicaOwner owner);

    /// <summary>Returns the keeper to the node, unless another activation has it by now.</summary>
    void Detach(uint partition, IReplicaOwner owner);

    /// <summary>
    /// Transfers leadership to another member if the replica is the leader. Completes when the transfer succeeds or times out.
    /// </summary>
    /// <exception cref="PartitionNotHostedException">No replica of the partition runs here.</exception>
    Task<LeadershipMove> TransferLeadershipAsync(uint partition, ulong member, CancellationToken cancellationToken);

    /// <summary>Gets the status of a replica.</summary>
    /// <exception cref="PartitionNotHostedException">No replica of the partition runs here.</exception>
    ReplicaReport GetReport(uint partition);
}
