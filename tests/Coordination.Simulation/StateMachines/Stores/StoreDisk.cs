using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.StateMachines.Stores;

/// <summary>
/// The disk of a replica's state store, which behaves like RocksDB without a log. Flushed data are durable. After a crash, any number of
/// the first commits since the flush may have survived, because the memory may have been written to disk after any of them.
/// </summary>
internal sealed class StoreDisk(WorldServices world, StoreContent start) : IStateDisk
{
    private readonly List<StoreCommit> _unflushed = [];
    private StoreContent _durable = start;

    /// <inheritdoc/>
    public SnapshotMetadata Durable
    {
        get
        {
            var metadata = _durable.Metadata;
            return new SnapshotMetadata(
                new LogIndex(metadata.AppliedIndex),
                new Term(metadata.AppliedTerm),
                MembershipEntry.Decode(metadata.Membership).Membership);
        }
    }

    /// <inheritdoc/>
    public void Crash()
    {
        if (_unflushed.Count > 0)
        {
            var survivors = world.StateRandom.Next(_unflushed.Count + 1);
            world.Statistics.CommitsLost += _unflushed.Count - survivors;
            _unflushed.RemoveRange(survivors, _unflushed.Count - survivors);
            Flush();
        }
    }

    /// <inheritdoc/>
    public IReplicaState Open() => new StoreReplica(this, world);

    /// <summary>Returns the content of the disk when a store is opened.</summary>
    public StoreContent Read()
    {
        Invariant.Check(_unflushed.Count == 0, $"The disk is opened with {_unflushed.Count} commits in memory.");
        return _durable.Clone();
    }

    /// <summary>Called when the store committed.</summary>
    public void Add(StoreCommit commit) => _unflushed.Add(commit);

    /// <summary>Called when the store discards its keys. Until a flush, a crash may undo that.</summary>
    public void DiscardKeys(bool isFlush)
    {
        if (isFlush || world.StateRandom.NextBool())
        {
            Flush();
            _durable.DiscardKeys();
        }
    }

    /// <summary>Makes all commits durable.</summary>
    public void Flush()
    {
        foreach (var commit in _unflushed)
        {
            _durable.Apply(commit);
        }

        _unflushed.Clear();
    }

    /// <summary>Replaces the whole content.</summary>
    public void Replace(StoreContent content)
    {
        _unflushed.Clear();
        _durable = content;
    }
}
