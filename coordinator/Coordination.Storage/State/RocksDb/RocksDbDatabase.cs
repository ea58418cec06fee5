using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Coordination.Storage.Files;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// An open RocksDB database and the native memory that belongs to it. Thread-safe. Each use holds a reference to the handle, so RocksDB is
/// closed only after the last use has ended.
/// </summary>
internal sealed unsafe class RocksDbDatabase : SafeHandle
{
    /// <summary>Skips data that is only in memory (rocksdb/options.h, ReadTier).</summary>
    private const int PersistedTier = 2;

    /// <summary>Also rewrites the files of the last level (rocksdb/options.h, BottommostLevelCompaction::kForceOptimized).</summary>
    private const byte ForceBottommostLevel = 3;

    /// <summary>Counts both tables and commits in memory (rocksdb/c.h, rocksdb_size_approximation_flags).</summary>
    private const byte SizeOfTablesAndMemory = 3;

    private readonly nint[] _families = new nint[FamilyNames.Length];
    private readonly nint _options = RocksDbNative.CreateOptions();
    private readonly nint _readOptions = RocksDbNative.CreateReadOptions();
    private readonly nint _singleReadOptions = RocksDbNative.CreateReadOptions();
    private readonly nint _persistedReadOptions = RocksDbNative.CreateReadOptions();
    private readonly nint _writeOptions = RocksDbNative.CreateWriteOptions();
    private readonly nint _flushOptions = RocksDbNative.CreateFlushOptions();
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TableRewrite _rewrite;
    private readonly Lock _mergesGate = new();
    private bool? _isMerging;
    private Exception? _firstFailure;
    private volatile IOException? _compactionFailure;

    private RocksDbDatabase(string directory)
        : base(0, ownsHandle: true)
    {
        Directory = directory;
        _rewrite = new TableRewrite(this);
        RocksDbNative.SetVerifyChecksums(_readOptions, 1);
        RocksDbNative.SetVerifyChecksums(_singleReadOptions, 1);
        RocksDbNative.SetFillCache(_singleReadOptions, 0);
        RocksDbNative.SetVerifyChecksums(_persistedReadOptions, 1);
        RocksDbNative.SetReadTier(_persistedReadOptions, PersistedTier);
        RocksDbNative.DisableWal(_writeOptions, 1);
        RocksDbNative.SetWait(_flushOptions, 1);
    }

    /// <summary>Gets the names of the column families, indexed by <see cref="ColumnFamily"/>.</summary>
    public static string[] FamilyNames { get; } = ["default", "revisions", "leases", "metadata"];

    public StoreCopies Copies { get; } = new();

    public string Directory { get; }

    /// <summary>Gets a task that completes with the first failure to read or write the database.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Gets the free space on the database's disk.</summary>
    public long FreeBytes => RealFileSystem.Instance.GetFreeBytes(Directory);

    /// <summary>Gets the size of the tables on the disk.</summary>
    public long TableBytes => (long)Sum("rocksdb.total-sst-files-size");

    /// <summary>Gets the approximate size of the commits that are only in memory.</summary>
    public long UnflushedBytes => (long)Sum("rocksdb.cur-size-all-mem-tables");

    public override bool IsInvalid => handle == 0;

    /// <summary>Opens or creates a database.</summary>
    public static RocksDbDatabase Open(string directory, StateStoreOptions options, bool create)
    {
        var database = new RocksDbDatabase(directory);
        try
        {
            database.OpenHandle(options, create);
            return database;
        }
        catch
        {
            // The handle is not valid yet, so disposing would not free the memory around it.
            database.Free();
            throw;
        }
    }

    /// <summary>Keeps the database open until the result is disposed.</summary>
    public Usage Use() => new(this);

    /// <summary>Reads a record and decodes it without a copy. Returns the default value for a missing record.</summary>
    public T? Read<T>(ColumnFamily family, ReadOnlySpan<byte> key, Func<ReadOnlySpan<byte>, T> decode, ReadMode mode = ReadMode.Cached)
    {
        using var use = Use();
        var options = mode switch
        {
            ReadMode.Once => _singleReadOptions,
            ReadMode.Persisted => _persistedReadOptions,
            _ => _readOptions,
        };
        nint slice;
        nint error;
        fixed (byte* start = key)
        {
            slice = RocksDbNative.GetPinned(handle, options, _families[(int)family], start, (nuint)key.Length, out error);
        }

        ThrowIfAny(error);
        if (slice == 0)
        {
            return default;
        }

        try
        {
            var value = RocksDbNative.PinnedValue(slice, out var bytes);
            return decode(new ReadOnlySpan<byte>(value, checked((int)bytes)));
        }
        finally
        {
            RocksDbNative.DestroyPinned(slice);
        }
    }

    /// <summary>Iterates over the committed records from <paramref name="first"/> to before <paramref name="end"/>.</summary>
    /// <param name="family">The column family.</param>
    /// <param name="first">The first key.</param>
    /// <param name="end">The first key after the records; empty for none.</param>
    /// <param name="snapshot">The state to read; null for the current one.</param>
    /// <param name="prefixBytes">The number of bytes that <see cref="RocksDbIterator.Key"/> leaves out.</param>
    /// <param name="readAheadBytes">The size of reads from files; 0 to read single blocks, which is better for a few records.</param>
    public RocksDbIterator Iterate(
        ColumnFamily family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end, RocksDbSnapshot? snapshot, int prefixBytes,
        int readAheadBytes = 0) =>
        new(this, _families[(int)family], first, end, snapshot, prefixBytes, readAheadBytes);

    /// <summary>Creates an empty batch for <see cref="Write"/>.</summary>
    public RocksDbWriteBatch NewBatch() => new(_families);

    /// <summary>Commits a batch atomically, in memory only.</summary>
    public void Write(RocksDbWriteBatch batch)
    {
        using var use = Use();
        RocksDbNative.Write(handle, _writeOptions, batch.DangerousGetHandle(), out var error);
        ThrowIfAny(error);
    }

    /// <summary>Makes the commits in memory durable, atomically for all column families.</summary>
    public void Flush() => TableRewrite.BetweenSteps(() =>
    {
        using var use = Use();
        RequireSpace();
        RocksDbNative.Flush(handle, _flushOptions, _families, _families.Length, out var error);
        ThrowIfAny(error);
    });

    /// <summary>Creates a copy of the database from hard links. It includes the commits in memory.</summary>
    public void Checkpoint(string directory) => TableRewrite.BetweenSteps(() =>
    {
        using var use = Use();
        RequireSpace();
        var checkpoint = RocksDbNative.CreateCheckpointObject(handle, out var error);
        ThrowIfAny(error);
        RocksDbNative.CreateCheckpoint(checkpoint, directory, logBytesForFlush: 0, out error);
        RocksDbNative.DestroyCheckpointObject(checkpoint);
        RocksDbErrors.ThrowIfAny(error, directory);
    });

    /// <summary>Rewrites the files of a range of keys, which removes deleted and replaced data from the disk.</summary>
    /// <param name="first">The first key; empty for all keys.</param>
    /// <param name="end">The first key after the range; empty for all keys.</param>
    public void Rewrite(byte[] first, byte[] end)
    {
        using var use = Use();
        _rewrite.Run(first, end);
        AdjustMerges();
    }

    /// <summary>Runs a step of <see cref="Rewrite"/>, regardless of the free space.</summary>
    public void Compact(ColumnFamily family, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        using var use = Use();
        var errorsBefore = Sum("rocksdb.background-errors");
        _compactionFailure = null;
        var options = RocksDbNative.CreateCompactOptions();
        RocksDbNative.SetBottommostLevelCompaction(options, ForceBottommostLevel);
        RocksDbNative.SetExclusiveManualCompaction(options, 0);
        fixed (byte* firstStart = first)
        fixed (byte* endStart = end)
        {
            var columns = _families[(int)family];
            RocksDbNative.CompactRange(handle, columns, options, firstStart, (nuint)first.Length, endStart, (nuint)end.Length);
        }

        RocksDbNative.DestroyCompactOptions(options);
        if (_compactionFailure is { } known)
        {
            throw known;
        }

        if (Sum("rocksdb.background-errors") != errorsBefore)
        {
            // The function does not report the reason. If a file is damaged, verifying all files finds its name.
            RocksDbNative.VerifyChecksums(handle, out var error);
            ThrowIfAny(error);
            throw new IOException($"{Directory}: compaction failed; see the file LOG in this directory.");
        }
    }

    /// <summary>Returns the sum of a RocksDB property over all column families.</summary>
    public ulong Sum(string property)
    {
        using var use = Use();
        ulong sum = 0;
        foreach (var family in _families)
        {
            var failed = RocksDbNative.ReadProperty(handle, family, property, out var value);
            Invariant.Check(failed == 0, $"RocksDB has no property {property}.");
            sum += value;
        }

        return sum;
    }

    /// <summary>Returns the approximate size of a range of keys in all column families, on disk and in memory.</summary>
    public ulong SizeOf(ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        using var use = Use();
        ulong sum = 0;
        var firstBytes = (nuint)first.Length;
        var endBytes = (nuint)end.Length;
        fixed (byte* firstStart = first)
        fixed (byte* endStart = end)
        {
            var firstKey = firstStart;
            var endKey = endStart;
            foreach (var family in _families)
            {
                ulong size;
                RocksDbNative.ReadSizes(
                    handle, family, 1, &firstKey, &firstBytes, &endKey, &endBytes, SizeOfTablesAndMemory, &size, out var error);
                ThrowIfAny(error);
                sum += size;
            }
        }

        return sum;
    }

    /// <summary>Records a failure for <see cref="Failed"/> before the caller throws it.</summary>
    [MemberNotNull(nameof(_firstFailure))]
    public TException RecordFailure<TException>(TException failure)
        where TException : Exception
    {
        Interlocked.CompareExchange(ref _firstFailure, failure, null);
        _failed.TrySetResult(_firstFailure);
        return failure;
    }

    /// <summary>
    /// Throws the exception for a RocksDB error, unless it is null, and records it. After an earlier failure that one is thrown, because
    /// later errors may only be consequences.
    /// </summary>
    internal void ThrowIfAny(nint error)
    {
        if (error != 0)
        {
            RecordFailure(RocksDbErrors.Take(error, Directory));
            throw _firstFailure;
        }
    }

    /// <summary>Records the failure of a background job, and fails the calls that wait for one.</summary>
    internal void OnBackgroundFailed(IOException failure)
    {
        RecordFailure(failure);
        ThreadPool.UnsafeQueueUserWorkItem(static database => database.EndBackgroundWork(), this, preferLocal: false);
    }

    /// <summary>Stores the failure of a compaction, which <see cref="Compact"/> reports.</summary>
    internal void OnCompactionFailed(IOException failure) => _compactionFailure = failure;

    /// <summary>Creates a RocksDB iterator. The caller must keep the database open until it has destroyed the iterator.</summary>
    internal nint CreateIterator(nint family, nint options) => RocksDbNative.CreateIterator(handle, options, family);

    /// <summary>Creates a RocksDB snapshot. The caller must keep the database open until it has released the snapshot.</summary>
    internal nint CreateSnapshot() => RocksDbNative.CreateSnapshot(handle);

    protected override bool ReleaseHandle()
    {
        Free();
        return true;
    }

    private void OpenHandle(StateStoreOptions options, bool create)
    {
        var tables = create ? 0 : System.IO.Directory.EnumerateFiles(Directory, "*.sst").Count();
        var defaults = RocksDbNative.CreateOptions();
        RocksDbNative.ParseOptions(defaults, RocksDbSettings.Of(options, create, tables), _options, out var error);
        RocksDbNative.DestroyOptions(defaults);
        RocksDbErrors.ThrowIfAny(error, Directory);
        RocksDbSettings.SetTables(options, _options);
        RocksDbListener.Add(_options, this);
        Invariant.Check(RocksDbNative.IsAtomicFlush(_options) != 0, $"RocksDB did not take atomic_flush for {Directory}.");
        var familyOptions = new nint[FamilyNames.Length];
        Array.Fill(familyOptions, _options);
        var database = RocksDbNative.Open(_options, Directory, FamilyNames.Length, FamilyNames, familyOptions, _families, out error);
        RocksDbErrors.ThrowIfAny(error, Directory);
        SetHandle(database);
        _isMerging = options.MergesFiles ? true : null;
    }

    /// <summary>Checks that a flush has space. RocksDB accepts no more writes after one that failed.</summary>
    private void RequireSpace()
    {
        AdjustMerges();
        var (needed, free) = (UnflushedBytes, FreeBytes);
        if (free < needed)
        {
            throw new DiskFullException($"{Directory}: no space is left on the disk: {needed} bytes are needed, and {free} are free.");
        }
    }

    /// <summary>
    /// Pauses the background merges of revisions while one could fill the disk. RocksDB would retry it every second, and a flush at such a
    /// moment would fail.
    /// </summary>
    private void AdjustMerges()
    {
        lock (_mergesGate)
        {
            var hasSpace = FreeBytes - (2 * UnflushedBytes) >= Math.Min(2 * TableBytes, TableRewrite.AmpleBytes);
            if (_isMerging == !hasSpace)
            {
                var revisions = _families[(int)ColumnFamily.Revisions];
                RocksDbNative.SetOptions(handle, revisions, 1, ["disable_auto_compactions"], [hasSpace ? "false" : "true"], out var error);

                // The option takes effect even if RocksDB cannot write its file of options, which the store never reads.
                _isMerging = hasSpace;
                RocksDbNative.Free(error);
            }
        }
    }

    private void EndBackgroundWork()
    {
        try
        {
            using var use = Use();

            // The handle is still invalid if the failure occurs while the database is opened. The caller of Open then gets the exception.
            if (!IsInvalid)
            {
                RocksDbNative.CancelBackgroundWork(handle, wait: 0);
            }
        }
        catch (ObjectDisposedException)
        {
            // The database was closed in the meantime, so no call is waiting.
        }
    }

    private void Free()
    {
        if (handle != 0)
        {
            foreach (var family in _families)
            {
                RocksDbNative.DestroyFamily(family);
            }

            RocksDbNative.Close(handle);
        }

        RocksDbNative.DestroyReadOptions(_readOptions);
        RocksDbNative.DestroyReadOptions(_singleReadOptions);
        RocksDbNative.DestroyReadOptions(_persistedReadOptions);
        RocksDbNative.DestroyWriteOptions(_writeOptions);
        RocksDbNative.DestroyFlushOptions(_flushOptions);
        RocksDbNative.DestroyOptions(_options);
    }

    /// <summary>A reference to the handle.</summary>
    public readonly ref struct Usage
    {
        private readonly RocksDbDatabase _database;

        public Usage(RocksDbDatabase database)
        {
            var isTaken = false;
            database.DangerousAddRef(ref isTaken);
            _database = database;
        }

        public void Dispose() => _database.DangerousRelease();
    }
}
