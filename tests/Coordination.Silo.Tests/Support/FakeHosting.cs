using System.Collections.Concurrent;
using Coordination.Silo.Partitions;

namespace Coordination.Silo.Tests.Support;

/// <summary>
/// The replicas of a node. It has one of partition 0, and one of each partition in its map when that is followed.
/// </summary>
internal sealed class FakeHosting(ulong member) : IPartitionHosting
{
    private readonly ConcurrentDictionary<uint, Replica> _replicas = new() { [0] = new Replica() };

    public ulong MemberId => member;

    /// <summary>Gets the partitions that this node should have.</summary>
    public ConcurrentDictionary<uint, bool> Map { get; } = [];

    /// <summary>Gets or sets the task that transfers of leadership wait for.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    public bool HasReplica(uint partition) => _replicas.ContainsKey(partition);

    public bool TryAttach(uint partition, IReplicaOwner owner)
    {
        _ = Map.ContainsKey(partition) ? _replicas.TryAdd(partition, new Replica()) : _replicas.TryRemove(partition, out _);
        return Map.ContainsKey(partition);
    }

    public void Detach(uint partition, IReplicaOwner owner)
    {
    }

    public async Task<LeadershipMove> TransferLeadershipAsync(uint partition, ulong to, CancellationToken cancellationToken)
    {
        var replica = Find(partition);
        await Gate.WaitAsync(cancellationToken);
        replica.Leader = to;
        return LeadershipMove.Done;
    }

    /// <summary>Returns the member's id as the term, and the number of reports as the applied index.</summary>
    public ReplicaReport GetReport(uint partition)
    {
        var replica = Find(partition);
        return new ReplicaReport(member, replica.Leader, Interlocked.Increment(ref replica.Reports), 12, IsLearner: false);
    }

    private Replica Find(uint partition) => _replicas.TryGetValue(partition, out var replica)
        ? replica
        : throw new PartitionNotHostedException(new ReplicaAddress(partition, member));

    private sealed class Replica
    {
        public ulong Reports;

        public ulong Leader { get; set; }
    }
}
