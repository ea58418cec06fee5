using System.Security.Cryptography;
using Coordination.Programs;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.Storage.State;
using Google.Protobuf;

namespace Coordination.Snapshots;

/// <summary>
/// A snapshot that was restored into an empty store and opened as a member opens it. Tools use it to compare a snapshot with its cluster,
/// and to add later changes to it. The keys are in memory, the values on disk. Not thread-safe.
/// </summary>
public sealed class RestoredStore : IDisposable
{
    private const long CachedValueBytesMax = 1 << 20;
    private const long UncommittedBytesMax = 1 << 20;
    private const int PageKeysMax = 1000;
    private const long PageBytesMax = 1 << 20;

    private readonly RocksDbStateStore _store;
    private readonly PartitionState _state;
    private long _uncommittedBytes;

    private RestoredStore(RocksDbStateStore store)
    {
        _store = store;
        _state = new PartitionState(store, CachedValueBytesMax);
    }

    /// <summary>Gets the current revision.</summary>
    public long Revision => View.Revision;

    /// <summary>Gets the oldest readable revision; 0 or less if there was no compaction.</summary>
    public long CompactRevision => View.CompactRevision;

    /// <summary>Gets the number of existing keys.</summary>
    public long KeyCount => View.KeyCount;

    private StateMachine.Mvcc.StoreView View
    {
        get
        {
            CommitAbove(0);
            return _state.View;
        }
    }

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
            return new RestoredStore(store);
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

    /// <summary>Adds a lease, unless the store has it.</summary>
    /// <exception cref="InvalidDataException">The store refuses the lease.</exception>
    public void AddLease(long id, long ttlSeconds)
    {
        if (_state.FindLeasePartitions(id) is null)
        {
            Apply(new LeaseGrantCommand(id, ttlSeconds), sizeof(long));
        }
    }

    /// <summary>Applies changes of different keys as one new revision.</summary>
    /// <exception cref="InvalidDataException">The store refuses the changes, for example because a lease is missing.</exception>
    public void Apply(IReadOnlyList<Event> changes)
    {
        Operation[] operations =
        [
            .. changes.Select(static change => change.Type == Event.Types.EventType.Delete
                ? (Operation)new DeleteRangeOperation(KeyRange.OfKey(change.Kv.Key.Span))
                : new PutOperation(change.Kv.Key.ToByteArray(), change.Kv.Value.Memory, change.Kv.Lease)),
        ];
        Apply(new TxnCommand(new TxnOperation([], operations, [])), changes.Sum(static change => (long)change.CalculateSize()));
    }

    /// <summary>Ends the alarms of the old members, which would refuse changes.</summary>
    public void DisarmAlarms()
    {
        foreach (var alarm in _state.Alarms.ToArray())
        {
            Apply(new AlarmCommand(AlarmAction.Deactivate, alarm.Member, alarm.Kind), sizeof(long));
        }
    }

    /// <summary>Writes the store as a snapshot with its digest, to a file that only its owner can read.</summary>
    public void Save(string path)
    {
        CommitAbove(0);
        using var file = PrivateFile.Create(path);
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in new SnapshotWriter(_store, static () => []).Write())
        {
            digest.AppendData(part.Span);
            file.Write(part.Span);
        }

        file.Write(digest.GetHashAndReset());
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    private void Apply(Command command, long bytes)
    {
        // The cluster has checked the permissions for these changes. A store with users refuses changes without a caller.
        var result = _state.Apply(_state.AppliedIndex + 1, _state.AppliedTerm, command with { Caller = CommandCaller.Server });
        if (result.Error != ApplyError.None)
        {
            throw new InvalidDataException($"the change after revision {result.Revision} cannot be applied: {result.Error}");
        }

        _uncommittedBytes += bytes;
        CommitAbove(UncommittedBytesMax);
    }

    private void CommitAbove(long bytes)
    {
        if (_uncommittedBytes > bytes)
        {
            _state.Commit();
            _uncommittedBytes = 0;
        }
    }
}
