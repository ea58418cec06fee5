namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// The records of one state store: all those of a database, or those whose keys have a prefix, in a database that several stores share.
/// One thread writes; all other members are thread-safe. After <see cref="Dispose"/>, only running iterators continue.
/// </summary>
internal sealed class StoreRecords : IDisposable
{
    /// <summary>The size of most keys with their prefix. Longer ones need an allocation.</summary>
    private const int KeyBytes = 64;

    private readonly RocksDbDatabase _database;
    private readonly RocksDbWriteBatch _batch;
    private readonly byte[] _prefix;

    /// <summary>The first key after those with the prefix.</summary>
    private readonly byte[] _end;

    /// <summary>Creates the records of a store that has the database for itself, and disposes the database with the store.</summary>
    public StoreRecords(RocksDbDatabase database)
        : this(database, [], [])
    {
    }

    /// <summary>
    /// Creates the records from <paramref name="prefix"/>, with which all their keys start, to before <paramref name="end"/>.
    /// </summary>
    public StoreRecords(RocksDbDatabase database, byte[] prefix, byte[] end)
    {
        _database = database;
        _batch = database.NewBatch();
        _prefix = prefix;
        _end = end;
    }

    /// <summary>Gets a task that completes with the first failure to read or write the database.</summary>
    public Task<Exception> Failed => _database.Failed;

    /// <summary>Gets the directory of the database, for messages.</summary>
    public string Directory => _database.Directory;

    /// <summary>Gets the approximate size of the commits that are only in memory, including those of stores in the same database.</summary>
    public long UnflushedBytes => _database.UnflushedBytes;

    /// <summary>Gets the approximate size on disk and in memory.</summary>
    public long SizeBytes => IsShared
        ? (long)_database.SizeOf(_prefix, _end)
        : _database.TableBytes + UnflushedBytes;

    /// <summary>Gets the approximate size without deleted data. In a shared database it is not known.</summary>
    public long SizeInUseBytes => IsShared
        ? SizeBytes
        : Math.Min(SizeBytes, (long)_database.Sum("rocksdb.estimate-live-data-size") + UnflushedBytes);

    /// <summary>Gets a value that indicates whether the database contains other stores, too.</summary>
    public bool IsShared => _prefix.Length > 0;

    /// <summary>Keeps the store open until the result is disposed.</summary>
    /// <exception cref="ObjectDisposedException">The store was disposed.</exception>
    public Usage Use() => new(_batch);

    /// <summary>Reads a record and decodes it without a copy. Returns the default value for a missing record.</summary>
    public T? Read<T>(ColumnFamily family, ReadOnlySpan<byte> key, Func<ReadOnlySpan<byte>, T> decode, ReadMode mode = ReadMode.Cached)
    {
        using var use = Use();
        return _database.Read(family, Extend(key, stackalloc byte[KeyBytes]), decode, mode);
    }

    /// <summary>Iterates over the committed records from <paramref name="first"/> to before <paramref name="end"/>.</summary>
    /// <param name="family">The column family.</param>
    /// <param name="first">The first key.</param>
    /// <param name="end">The first key after the records; empty for none.</param>
    /// <param name="snapshot">The state to read; null for the current one.</param>
    /// <param name="readAheadBytes">The size of reads from files; 0 to read single blocks, which is better for a few records.</param>
    public RocksDbIterator Iterate(
        ColumnFamily family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, RocksDbSnapshot? snapshot = null, int readAheadBytes = 0)
    {
        using var use = Use();
        return _database.Iterate(
            family, Extend(first, stackalloc byte[KeyBytes]), end.IsEmpty ? _end : Extend(end, stackalloc byte[KeyBytes]), snapshot,
            _prefix.Length, readAheadBytes);
    }

    /// <summary>Adds a record to the next commit. Write only inside a <see cref="Use"/>.</summary>
    public void Put(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        _batch.Put(family, Extend(key, stackalloc byte[KeyBytes]), value);

    /// <summary>Adds a deletion to the next commit.</summary>
    public void Delete(ColumnFamily family, ReadOnlySpan<byte> key) => _batch.Delete(family, Extend(key, stackalloc byte[KeyBytes]));

    /// <summary>Adds the deletion of all records of a store in a shared database to the next commit.</summary>
    public void DeleteAll()
    {
        foreach (var family in Enum.GetValues<ColumnFamily>())
        {
            _batch.DeleteRange(family, _prefix, _end);
        }
    }

    /// <summary>Adds the deletion of the records from <paramref name="first"/> to before <paramref name="end"/>.</summary>
    public void DeleteRange(ColumnFamily family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end) =>
        _batch.DeleteRange(family, [.. _prefix, .. first], [.. _prefix, .. end]);

    /// <summary>Drops the changes since the last commit.</summary>
    public void Clear() => _batch.Clear();

    /// <summary>Commits the changes atomically, in memory only.</summary>
    public void Commit()
    {
        _database.Write(_batch);

        // Each idle partition would otherwise keep the memory of its last commit.
        _batch.Clear();
    }

    /// <summary>Makes all commits durable.</summary>
    public void Flush()
    {
        using var use = Use();
        _database.Flush();
    }

    /// <summary>Returns the lock to hold during a <see cref="Checkpoint"/>.</summary>
    public Lock GetCopyTurn() => _database.Copies.GetTurn(IsShared ? SizeBytes : 0);

    /// <summary>Creates a database in a new directory that has only these records, with all commits before this call.</summary>
    public void Checkpoint(string directory)
    {
        using var use = Use();
        if (!IsShared)
        {
            _database.Checkpoint(directory);
            return;
        }

        using var copy = new StoreRecords(RocksDbDatabase.Open(directory, StoreCopies.Options, create: true));
        CopyTo(copy, afterCommit: () => StoreCopies.RequireSpace(_database, copy._database, StoreCopies.ReservedBytes));

        // Small copies may use the reserve, so that a leader with a full disk can still send them.
        StoreCopies.RequireSpace(_database, copy._database, reservedBytes: 0);
        copy.Flush();
    }

    /// <summary>Copies all records, in several commits.</summary>
    public void CopyTo(StoreRecords target, Action? afterCommit = null)
    {
        const int CommitBytes = 1 << 20;
        using var snapshot = new RocksDbSnapshot(_database);
        using var use = target.Use();
        target.Clear();
        foreach (var family in Enum.GetValues<ColumnFamily>())
        {
            using var source = Iterate(family, [], [], snapshot);
            var bytes = 0;
            while (source.MoveNext())
            {
                target.Put(family, source.Key, source.Value);
                bytes += source.Key.Length + source.Value.Length;
                if (bytes >= CommitBytes)
                {
                    target.Commit();
                    afterCommit?.Invoke();
                    bytes = 0;
                }
            }

            target.Commit();
        }
    }

    /// <summary>Removes deleted data from the disk.</summary>
    public void Compact()
    {
        using var use = Use();
        _database.Rewrite(_prefix, _end);
    }

    /// <summary>Removes the deleted data of a range of keys from the disk.</summary>
    public void Compact(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        using var use = Use();
        _database.Rewrite([.. _prefix, .. first], [.. _prefix, .. end]);
    }

    /// <summary>Records a failure before the caller throws it.</summary>
    public TException RecordFailure<TException>(TException failure)
        where TException : Exception => _database.RecordFailure(failure);

    /// <inheritdoc/>
    public void Dispose()
    {
        _batch.Dispose();
        if (!IsShared)
        {
            _database.Dispose();
        }
    }

    /// <summary>Returns a key in the database.</summary>
    private ReadOnlySpan<byte> Extend(ReadOnlySpan<byte> key, Span<byte> buffer)
    {
        if (!IsShared)
        {
            return key;
        }

        var bytes = _prefix.Length + key.Length;
        var extended = bytes <= buffer.Length ? buffer[..bytes] : new byte[bytes];
        _prefix.CopyTo(extended);
        key.CopyTo(extended[_prefix.Length..]);
        return extended;
    }

    /// <summary>A reference to the store.</summary>
    public readonly ref struct Usage
    {
        private readonly RocksDbWriteBatch _batch;

        public Usage(RocksDbWriteBatch batch)
        {
            var isTaken = false;
            batch.DangerousAddRef(ref isTaken);
            _batch = batch;
        }

        public void Dispose() => _batch.DangerousRelease();
    }
}
