using System.Buffers;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;
using Coordination.Storage.Files;
using Coordination.Storage.State.Records;
using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.State;

/// <summary>
/// The state of a partition in RocksDB, without a log of RocksDB's own: the Raft log is the only one. Each commit writes changes and
/// metadata atomically to memory. <see cref="Flush"/> writes the memory to disk, and so does RocksDB in the background when the limit of
/// <see cref="StateStoreOptions"/> is reached. After a crash, the store therefore has the state of some commit, at least the last flushed
/// one, and the owner applies the log again from there. The log may be compacted only up to <see cref="DurableAppliedIndex"/>.
/// </summary>
/// <remarks>
/// One thread commits; all other members are thread-safe and can be called during a commit. Disk errors are <see cref="IOException"/>,
/// including <see cref="DiskFullException"/> and <see cref="StateStoreCorruptException"/>. After a failed commit or flush, the owner must
/// stop using the store. Disposing does not flush.
/// </remarks>
public sealed class RocksDbStateStore : IDurableStateStore
{
    /// <summary>The size of reads in scans of the whole store. Reading single blocks of 4 KiB takes twice the processor time.</summary>
    private const int ReadAheadBytes = 256 * 1024;

    private readonly StoreRecords _records;
    private readonly ClusterMetadataRows _clusterMetadata;
    private readonly PartitionRecords _partition;
    private readonly CommitParts _parts;
    private volatile bool _hasKeys = true;
    private byte[] _record = new byte[1024];
    private Revision _lastVersion;
    private ulong _committedIndex;

    private RocksDbStateStore(StoreRecords records)
    {
        _records = records;
        _clusterMetadata = new ClusterMetadataRows(records);
        _partition = new PartitionRecords(records);
        _parts = new CommitParts(records, _partition);
    }

    /// <inheritdoc/>
    public bool HasKeys => _hasKeys;

    /// <summary>
    /// Gets a task that completes with the first failure to read or write the store, on any thread. The owner must then stop using the
    /// store, because other data may be damaged, too. A failed <see cref="Checkpoint"/> does not count, since it leaves the store
    /// unchanged.
    /// </summary>
    public Task<Exception> Failed => _records.Failed;

    /// <summary>Gets the index of the last log entry in the durable state, or 0 for an empty store. Reads from the disk.</summary>
    public ulong DurableAppliedIndex =>
        Decoded(() => _records.Read(ColumnFamily.Metadata, MetadataRecord.Key, MetadataRecord.DecodeAppliedIndex, ReadMode.Persisted));

    /// <summary>Gets the approximate size of the commits in memory, which the next <see cref="Flush"/> writes.</summary>
    public long UnflushedBytes => _records.UnflushedBytes;

    /// <summary>
    /// Gets the approximate size of the store in bytes, on disk and in memory, including deleted data that still takes space.
    /// </summary>
    public long SizeBytes => _records.SizeBytes;

    /// <summary>Gets a value that indicates whether the database contains other stores, too.</summary>
    public bool IsShared => _records.IsShared;

    /// <summary>
    /// Gets the approximate size of the readable data in bytes, a part of <see cref="SizeBytes"/>. Deleted data stops counting when its
    /// files are rewritten, in the background or by <see cref="Defragment"/>.
    /// </summary>
    public long SizeInUseBytes => _records.SizeInUseBytes;

    /// <summary>Opens or creates the store in a directory. Takes a lock that ends with the process.</summary>
    /// <param name="directory">
    /// The directory of the store. It does not exist yet, or belongs to a store or a <see cref="Checkpoint"/>.
    /// </param>
    /// <param name="options">The memory limits.</param>
    /// <param name="appliedIndexMin">
    /// The last entry that the log no longer contains. An older state cannot be completed from the log, so it is rejected as damaged.
    /// </param>
    /// <exception cref="StateStoreCorruptException">A file is damaged or missing.</exception>
    /// <exception cref="IOException">The directory cannot be read or written, or another store has it open.</exception>
    public static RocksDbStateStore Open(string directory, StateStoreOptions options, ulong appliedIndexMin = 0)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var database = StoreDirectory.Open(Path.GetFullPath(directory), options, out var manifest);
        return Open(new StoreRecords(database), manifest, appliedIndexMin);
    }

    /// <summary>Opens the store with these records, which disposes them.</summary>
    internal static RocksDbStateStore Open(StoreRecords records, string manifest, ulong appliedIndexMin)
    {
        var store = new RocksDbStateStore(records);
        try
        {
            store.Recover(manifest, appliedIndexMin);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public StoreMetadata LoadMetadata() =>
        Decoded(() => _records.Read(ColumnFamily.Metadata, MetadataRecord.Key, MetadataRecord.Decode)) ?? new StoreMetadata();

    /// <inheritdoc/>
    public IEnumerable<StoredLease> LoadLeases()
    {
        using var iterator = _records.Iterate(ColumnFamily.Leases, [], []);
        while (iterator.MoveNext())
        {
            yield return DecodeLease(iterator);
        }
    }

    /// <inheritdoc/>
    public MetadataSnapshot LoadClusterMetadata()
    {
        try
        {
            return _clusterMetadata.Load();
        }
        catch (InvalidDataException damage)
        {
            throw Damaged("a record of the cluster's metadata", damage);
        }
    }

    /// <inheritdoc/>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> LoadPartitionRows() => _partition.Load();

    /// <inheritdoc/>
    public IEnumerable<StoredVersion> Scan(Revision from, long toMain)
    {
        using var iterator = IterateRevisions(from, toMain);

        // All changes share one buffer, so each is valid only until the next one.
        var buffer = new byte[1024];
        while (iterator.MoveNext())
        {
            var record = iterator.Value;
            if (record.Length > buffer.Length)
            {
                buffer = new byte[Math.Max(record.Length, buffer.Length * 2)];
            }

            record.CopyTo(buffer);
            yield return DecodeVersion(iterator.Key, buffer.AsMemory(0, record.Length));
        }
    }

    /// <inheritdoc/>
    public byte[]? FindValue(Revision revision) => FindValue(revision, ReadMode.Cached);

    /// <inheritdoc/>
    public byte[]? FindValueOnce(Revision revision) => FindValue(revision, ReadMode.Once);

    /// <inheritdoc/>
    public void Commit(StateChanges changes, StoreMetadata metadata)
    {
        ArgumentNullException.ThrowIfNull(changes);
        ArgumentNullException.ThrowIfNull(metadata);
        Invariant.Check(
            metadata.AppliedIndex >= _committedIndex,
            $"A commit decreases the applied index from {_committedIndex} to {metadata.AppliedIndex}.");
        using (_records.Use())
        {
            _records.Clear();
            if (changes.VersionBytes >= CommitParts.CommitBytesMin && changes.Versions.Count > 1)
            {
                CommitInParts(changes, metadata);
            }
            else
            {
                AddVersions(changes.Versions);
                Finish(changes, metadata);
            }
        }

        _committedIndex = metadata.AppliedIndex;
    }

    /// <inheritdoc/>
    public void DiscardKeys()
    {
        _hasKeys = false;
        using var use = _records.Use();
        _records.Clear();

        // Revisions are not negative, so their keys start with a byte below 0x80.
        _records.DeleteRange(ColumnFamily.Revisions, [0], [0x80]);
        _records.Put(ColumnFamily.Metadata, PartitionRecords.EncodeKey(PartitionRecords.DiscardedKey), [RecordFormat.Version]);
        _records.Commit();
    }

    /// <summary>
    /// Makes all commits before this call durable. Other commits can continue in the meantime; they wait only if they reach the memory
    /// limit.
    /// </summary>
    /// <returns>The <see cref="DurableAppliedIndex"/>, read from the disk.</returns>
    public ulong Flush()
    {
        _records.Flush();
        return DurableAppliedIndex;
    }

    /// <summary>
    /// Creates a copy of the store in a new directory with all commits before this call. Nothing is copied: the files are hard links to
    /// those of this store. Also makes these commits durable in this store.
    /// </summary>
    /// <param name="directory">The directory, which must not exist. Its parent must, on the same file system.</param>
    /// <exception cref="IOException">The copy cannot be written, or the store has discarded its keys.</exception>
    public void Checkpoint(string directory)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        _parts.Checkpoint(Path.GetFullPath(directory));

        // Checked afterwards, because the keys can be discarded at any time.
        if (!HasKeys)
        {
            Directory.Delete(directory, recursive: true);
            throw new IOException($"{_records.Directory}: the store has discarded its keys, and waits for a snapshot. Use another member.");
        }
    }

    /// <summary>
    /// Rewrites the store without deleted data. This takes time, and is done in steps if free space is short. Commits and reads continue.
    /// </summary>
    public void Defragment()
    {
        _records.Flush();
        _records.Compact();
    }

    /// <summary>Copies all records to another store, in several commits.</summary>
    internal void CopyTo(StoreRecords target) => _records.CopyTo(target);

    /// <summary>Closes the store after running scans have ended. Commits that were not flushed are lost.</summary>
    public void Dispose() => _records.Dispose();

    /// <summary>
    /// Checks that the state and the log fit together. If the manifest was truncated between two of its records, RocksDB accepts it and
    /// deletes the tables that are not listed.
    /// </summary>
    private void Recover(string manifest, ulong appliedIndexMin)
    {
        try
        {
            _parts.Recover();
        }
        catch (InvalidDataException damage)
        {
            throw Damaged("the record of an unfinished commit", damage);
        }

        _hasKeys = _partition.Find(PartitionRecords.DiscardedKey) is null;
        var metadata = LoadMetadata();
        _committedIndex = metadata.AppliedIndex;
        if (_committedIndex < appliedIndexMin)
        {
            throw new StateStoreCorruptException(
                manifest,
                $"its state contains the log up to entry {_committedIndex}, " +
                $"and the log itself goes back only to entry {appliedIndexMin + 1}.");
        }

        if (_committedIndex == 0)
        {
            using var iterator = IterateRevisions(default, long.MaxValue);
            if (iterator.MoveNext())
            {
                throw new StateStoreCorruptException(manifest, "its state has keys but no metadata.");
            }
        }
    }

    private byte[]? FindValue(Revision revision, ReadMode mode)
    {
        Span<byte> key = stackalloc byte[VersionRecord.KeyBytes];
        VersionRecord.EncodeKey(revision, key);
        try
        {
            return _records.Read(ColumnFamily.Revisions, key, VersionRecord.DecodeValue, mode);
        }
        catch (InvalidDataException damage)
        {
            throw Damaged($"the record of revision {revision}", damage);
        }
    }

    private RocksDbIterator IterateRevisions(Revision from, long toMain)
    {
        Span<byte> first = stackalloc byte[VersionRecord.KeyBytes];
        Span<byte> end = stackalloc byte[VersionRecord.KeyBytes];
        VersionRecord.EncodeKey(from, first);
        var readAheadBytes = from == default ? ReadAheadBytes : 0;
        if (toMain == long.MaxValue)
        {
            return _records.Iterate(ColumnFamily.Revisions, first, [], readAheadBytes: readAheadBytes);
        }

        VersionRecord.EncodeKey(new Revision(toMain + 1, 0), end);
        return _records.Iterate(ColumnFamily.Revisions, first, end, readAheadBytes: readAheadBytes);
    }

    /// <summary>A separate method, so that small commits allocate no closure.</summary>
    private void CommitInParts(StateChanges changes, StoreMetadata metadata) =>
        _parts.Write(changes.Versions, AddVersion, () => Finish(changes, metadata));

    private void Finish(StateChanges changes, StoreMetadata metadata)
    {
        AddReceived(changes.Received);
        AddRemoved(changes.Removed);
        AddLeases(changes.Leases);
        _clusterMetadata.Add(changes);
        _partition.Add(changes.PartitionRows);
        MetadataRecord.Encode(metadata, Record(MetadataRecord.SizeOf(metadata)));
        _records.Put(ColumnFamily.Metadata, MetadataRecord.Key, Record(MetadataRecord.SizeOf(metadata)));
        _records.Commit();
    }

    private void AddVersions(IReadOnlyList<StoredVersion> versions)
    {
        for (var i = 0; i < versions.Count; i++)
        {
            AddVersion(versions[i]);
        }
    }

    private void AddVersion(StoredVersion version)
    {
        Invariant.Check(version.Revision > _lastVersion, $"The change of revision {version.Revision} follows that of {_lastVersion}.");
        _lastVersion = version.Revision;
        Add(version);
    }

    private void AddReceived(IReadOnlyList<StoredVersion> received)
    {
        for (var i = 0; i < received.Count; i++)
        {
            Add(received[i]);
        }
    }

    private void Add(in StoredVersion version)
    {
        Span<byte> key = stackalloc byte[VersionRecord.KeyBytes];
        VersionRecord.EncodeKey(version.Revision, key);

        // Each partition would otherwise keep a buffer for its largest value.
        var bytes = VersionRecord.SizeOf(version);
        using var large = bytes > _record.Length ? MemoryPool<byte>.Shared.Rent(bytes) : null;
        var record = large is null ? Record(bytes) : large.Memory.Span[..bytes];
        VersionRecord.Encode(version, record);
        _records.Put(ColumnFamily.Revisions, key, record);
    }

    private void AddRemoved(IReadOnlyList<Revision> removed)
    {
        Span<byte> key = stackalloc byte[VersionRecord.KeyBytes];
        for (var i = 0; i < removed.Count; i++)
        {
            VersionRecord.EncodeKey(removed[i], key);
            _records.Delete(ColumnFamily.Revisions, key);
        }
    }

    private void AddLeases(IReadOnlyDictionary<long, StoredLease?> leases)
    {
        if (leases.Count == 0)
        {
            return;
        }

        Span<byte> key = stackalloc byte[LeaseRecord.KeyBytes];
        foreach (var (id, lease) in leases)
        {
            LeaseRecord.EncodeKey(id, key);
            if (lease is { } kept)
            {
                var record = Record(LeaseRecord.SizeOf(kept));
                LeaseRecord.Encode(kept, record);
                _records.Put(ColumnFamily.Leases, key, record);
            }
            else
            {
                _records.Delete(ColumnFamily.Leases, key);
            }
        }
    }

    /// <summary>Returns memory for one record of the current commit.</summary>
    private Span<byte> Record(int bytes)
    {
        if (bytes > _record.Length)
        {
            _record = new byte[Math.Max(bytes, _record.Length * 2)];
        }

        return _record.AsSpan(0, bytes);
    }

    private StoredVersion DecodeVersion(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> record)
    {
        try
        {
            return VersionRecord.Decode(VersionRecord.DecodeKey(key), record);
        }
        catch (InvalidDataException damage)
        {
            throw Damaged($"the record of revision {Convert.ToHexString(key)}", damage);
        }
    }

    private StoredLease DecodeLease(RocksDbIterator iterator)
    {
        try
        {
            return LeaseRecord.Decode(iterator.Key, iterator.Value);
        }
        catch (InvalidDataException damage)
        {
            throw Damaged($"the record of lease {Convert.ToHexString(iterator.Key)}", damage);
        }
    }

    private T Decoded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidDataException damage)
        {
            throw Damaged("the record of metadata", damage);
        }
    }

    private StateStoreCorruptException Damaged(string what, InvalidDataException damage) =>
        _records.RecordFailure(new StateStoreCorruptException(_records.Directory, $"{what} cannot be read: {damage.Message}.", damage));
}
