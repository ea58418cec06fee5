using Coordination.Simulation.Allocations;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Coordination.Storage.State;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>An open state store in a directory of <see cref="SimulatedDirectories"/>.</summary>
internal sealed class SimulatedDurableStore(SimulatedDirectories directories, string directory, StoreDisk disk) : IDurableStateStore
{
    /// <summary>The size of every store with keys, and of every snapshot. The reserves of a disk are of this order.</summary>
    public const long NominalBytes = 32L << 20;

    private readonly SimulatedStateStore _store = new(disk);
    private readonly TaskCompletionSource<Exception> _failed = new();

    /// <summary>Gets the committed content.</summary>
    public StoreContent Content => _store.Content;

    /// <inheritdoc/>
    public Task<Exception> Failed => _failed.Task;

    /// <inheritdoc/>
    public long SizeBytes => HasKeys ? NominalBytes : 0;

    /// <inheritdoc/>
    public bool HasKeys => Content.HasKeys;

    /// <inheritdoc/>
    public long SizeInUseBytes => SizeBytes;

    /// <inheritdoc/>
    public StoreMetadata LoadMetadata() => _store.LoadMetadata();

    /// <inheritdoc/>
    public IEnumerable<StoredLease> LoadLeases() => _store.LoadLeases();

    /// <inheritdoc/>
    public MetadataSnapshot LoadClusterMetadata() => _store.LoadClusterMetadata();

    /// <inheritdoc/>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> LoadPartitionRows() => _store.LoadPartitionRows();

    /// <inheritdoc/>
    public IEnumerable<StoredVersion> Scan(Revision from, long toMain) => _store.Scan(from, toMain);

    /// <inheritdoc/>
    public byte[]? FindValue(Revision revision) => _store.FindValue(revision);

    /// <inheritdoc/>
    public void Commit(StateChanges changes, StoreMetadata metadata)
    {
        using var scope = AllocationFaults.Leave();
        _store.Commit(changes, metadata);
    }

    /// <inheritdoc/>
    public ulong Flush()
    {
        RequireFiles();
        directories.RequireSpace();
        disk.Flush();
        return Content.Metadata.AppliedIndex;
    }

    /// <inheritdoc/>
    public void Checkpoint(string directory)
    {
        RequireFiles();
        directories.Copy(disk, directory);
    }

    /// <inheritdoc/>
    public void Defragment()
    {
        RequireFiles();
        if (!HasKeys)
        {
            disk.DiscardKeys(isFlush: true);
        }
    }

    /// <inheritdoc/>
    public void DiscardKeys()
    {
        Content.DiscardKeys();
        disk.DiscardKeys(isFlush: false);
    }

    /// <inheritdoc/>
    public void Dispose() => _failed.TrySetCanceled();

    private void RequireFiles()
    {
        if (!directories.Holds(directory, disk))
        {
            throw new IOException($"{directory}: the files of the store are gone.");
        }
    }
}
