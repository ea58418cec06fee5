using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Server.Keeping;
using Coordination.Silo.Partitions;
using Coordination.Silo.Serving;

namespace Coordination.Server.Cluster;

/// <summary>
/// Gives grains access to the replicas of this member. These run in the node, which opened them before there was a silo, and keep running
/// when the silo is replaced. Thread-safe.
/// </summary>
/// <param name="store">The replicas.</param>
/// <param name="findSiloName">Returns the name of a member's silo; null for the default.</param>
internal sealed class GrainReplicas(PartitionHost store, Func<ulong, string?>? findSiloName = null) : IPartitionHosting
{
    /// <inheritdoc/>
    public ulong MemberId => store.MemberId;

    /// <inheritdoc/>
    public IStoreService? Service { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets or sets the keepers of the replicas; null before the node's services start.</summary>
    public ReplicaKeepers? Keepers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets or sets a value that indicates whether the node has begun to stop.</summary>
    public bool IsStopping { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc/>
    public bool NamesSilosById => findSiloName is null;

    /// <inheritdoc/>
    public string GetSiloName(ulong member) => findSiloName?.Invoke(member) ?? ReplicaAddress.NameOf(member);

    /// <inheritdoc/>
    public bool HasReplica(uint partition) => store.Find(partition) is not null;

    /// <inheritdoc/>
    public bool TryAttach(uint partition, IReplicaOwner owner) => Keepers?.TryAttach(partition, owner) == true;

    /// <inheritdoc/>
    public void Detach(uint partition, IReplicaOwner owner) => Keepers?.Find(partition)?.Turns.Detach(owner);

    /// <inheritdoc/>
    public async Task<LeadershipMove> TransferLeadershipAsync(uint partition, ulong member, CancellationToken cancellationToken)
    {
        var end = await Find(partition).TransferLeadershipAsync(member).WaitAsync(cancellationToken);
        return end switch
        {
            LeadershipTransferEnd.Done => LeadershipMove.Done,
            LeadershipTransferEnd.NotLeader => LeadershipMove.NotLeader,
            LeadershipTransferEnd.InvalidTarget => LeadershipMove.InvalidTarget,
            _ => LeadershipMove.TimedOut,
        };
    }

    /// <inheritdoc/>
    public ReplicaReport GetReport(uint partition)
    {
        var replica = Find(partition);
        var status = replica.GetStatus();
        var group = replica.GetMembers();
        var voters = group.Voters.Union(group.OutgoingVoters).ToList();
        return new ReplicaReport(status.Term, status.Leader, status.AppliedIndex, status.CommittedIndex, status.IsLearner)
        {
            Revision = replica.View.Revision,
            KeyCount = replica.View.KeyCount,
            SizeBytes = replica.SizeBytes,
            IsStopping = IsStopping,
            VoterCount = voters.Contains(MemberId) ? voters.Count : 0,
            MemoryBytes = replica.View.MemoryBytes,
            FreeMemoryBytes = Math.Max(0, store.StateMemoryBytesMax - store.StateMemoryBytes),
        };
    }

    private PartitionReplica Find(uint partition) =>
        store.Find(partition) ?? throw new PartitionNotHostedException(new ReplicaAddress(partition, store.MemberId));
}
