using Coordination.Protocol.Etcd;
using Coordination.StateMachine;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.Storage.State;
using Google.Protobuf;

namespace Coordination.Snapshots;

/// <summary>
/// A snapshot that was restored into an empty store and is read as a member reads it. Tools use it to compare a snapshot with its cluster,
/// and to add later changes to it. The keys are in memory, the values on disk. Not thread-safe.
/// </summary>
public sealed class RestoredStore : IDisposable
{
    private const long CachedValueBytesMax = 1 << 20;
    private const int PageKeysMax = 1000;
    private const long PageBytesMax = 1 << 20;

    private readonly RocksDbStateStore _store;
    private readonly bool _keepsCreateRevisions;
    private PartitionState? _state;

    private RestoredStore(RocksDbStateStore store, bool keepsCreateRevisions)
    {
        _store = store;
        _keepsCreateRevisions = keepsCreateRevisions;
    }

    /// <summary>Gets the current revision.</summary>
    public long Revision => View.Revision;

    /// <summary>Gets the oldest readable revision; 0 or less if there was no compaction.</summary>
    public long CompactRevision => View.CompactRevision;

    /// <summary>Gets the number of existing keys.</summary>
    public long KeyCount => View.KeyCount;

    private PartitionState State => _state ??= new PartitionState(_store, CachedValueBytesMax);

    private StateMachine.Mvcc.StoreView View => State.View;

    /// <summary>Verifies the digest of a snapshot, and restores it.</summary>
    /// <param name="snapshot">The file.</param>
    /// <param name="directory">A path for the store, at which nothing exists. The caller deletes it.</param>
    /// <param name="progress">Receives the number of restored changes from time to time.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    public static RestoredStore Open(string snapshot, string directory, IProgress<long>? progress = null)
    {
        using var file = SnapshotFile.Open(snapshot, directory + ".snapshot", skipsDigest: false);
        var store = RocksDbStateStore.Open(directory, new StateStoreOptions { MergesFiles = false });
        try
        {
            SnapshotRestore.Run(file.Content, store, progress: progress);
            var keepsCreateRevisions = file.Content.Read(SnapshotBuckets.Metadata)
                .Any(static entry => entry.Key.Span.SequenceEqual(SnapshotBuckets.KeptCreateRevisions));
            return new RestoredStore(store, keepsCreateRevisions);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Returns etcd's hash of the history up to a revision; null if the store cannot read that revision.</summary>
    public uint? FindHash(long revision) => View.Hash(revision, out var hash) == ApplyError.None ? hash : null;

    /// <summary>Returns the existing keys of a range in order. The end is that of etcd's requests.</summary>
    public IEnumerable<KeyValue> Read(ByteString key, ByteString rangeEnd)
    {
        var view = View;
        var range = KeyRange.FromRequest(key.Span, rangeEnd.Span);
        ReadOnlyMemory<byte> after = default;
        while (view.ReadPart(range, view.Revision, after.Span, PageKeysMax, PageBytesMax) is [.., var last] page)
        {
            foreach (var found in page)
            {
                yield return new KeyValue
                {
                    Key = UnsafeByteOperations.UnsafeWrap(found.Key),
                    Value = UnsafeByteOperations.UnsafeWrap(found.Value),
                    Lease = found.Lease,
                };
            }

            after = last.Key;
        }
    }

    /// <summary>Returns whether a lease exists.</summary>
    public bool HasLease(long id) => State.FindLeasePartitions(id) is not null;

    /// <summary>Adds later changes, which a callback passes to the replay.</summary>
    public void Replay(Action<ChangeReplay> apply)
    {
        ArgumentNullException.ThrowIfNull(apply);
        _state = null;
        var replay = new ChangeReplay(_store, _keepsCreateRevisions, isTrial: false);
        apply(replay);
        replay.Commit();
    }

    /// <summary>Returns a replay that only checks later changes. It has the keys without their values, and outlives this store.</summary>
    public ChangeReplay CreateTrial() => new(_store, _keepsCreateRevisions, isTrial: true);

    /// <summary>Writes the store as a snapshot with its digest, to a file that only its owner can read.</summary>
    public void Save(string path) => SnapshotWriter.Save(_store, path);

    /// <summary>Writes the store like <see cref="Save(string)"/>, but with the users and roles of another store.</summary>
    public void Save(string path, RestoredStore users)
    {
        ArgumentNullException.ThrowIfNull(users);
        SnapshotWriter.Save(_store, path, users._store.LoadClusterMetadata());
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();
}
