using System.Buffers.Binary;
using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.State;

/// <summary>
/// Several state stores in one RocksDB database. A separate database for each would take much more memory and many more files. The keys of
/// a store start with its number. Flushing one store flushes all. Thread-safe.
/// </summary>
public sealed class SharedStateStores : IDisposable
{
    /// <summary>
    /// The name of the directory in the folder of a node's stores. Other names there start with the number of a partition.
    /// </summary>
    public const string DirectoryName = "shared";

    private readonly RocksDbDatabase _database;
    private readonly string _manifest;
    private readonly SortedSet<uint> _numbers;
    private readonly Lock _gate = new();

    private SharedStateStores(RocksDbDatabase database, string manifest)
    {
        _database = database;
        _manifest = manifest;
        _numbers = Read(database);
    }

    /// <summary>Gets the numbers of the stores.</summary>
    public IReadOnlyList<uint> Numbers
    {
        get
        {
            lock (_gate)
            {
                return [.. _numbers];
            }
        }
    }

    /// <summary>Opens or creates the database in a directory.</summary>
    /// <inheritdoc cref="RocksDbStateStore.Open(string, StateStoreOptions, ulong)" path="/exception"/>
    public static SharedStateStores Open(string directory, StateStoreOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        var database = StoreDirectory.Open(Path.GetFullPath(directory), options with { IsShared = true }, out var manifest);
        try
        {
            return new SharedStateStores(database, manifest);
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    /// <summary>Returns whether a store exists.</summary>
    public bool Contains(uint number)
    {
        lock (_gate)
        {
            return _numbers.Contains(number);
        }
    }

    /// <summary>Opens or creates a store. A new store is durable after its first flush, like its commits.</summary>
    /// <param name="number">The store's number.</param>
    /// <param name="appliedIndexMin">As in <see cref="RocksDbStateStore.Open(string, StateStoreOptions, ulong)"/>.</param>
    /// <exception cref="StateStoreCorruptException">The state is damaged, or too old.</exception>
    public RocksDbStateStore Open(uint number, ulong appliedIndexMin = 0)
    {
        var store = RocksDbStateStore.Open(Records(number), _manifest, appliedIndexMin);
        lock (_gate)
        {
            _numbers.Add(number);
        }

        return store;
    }

    /// <summary>
    /// Copies the records of another store, after deleting all existing ones. The copy is durable after <see cref="Flush"/>.
    /// </summary>
    public void Import(uint number, RocksDbStateStore source)
    {
        ArgumentNullException.ThrowIfNull(source);
        Delete(number);
        using var records = Records(number);
        source.CopyTo(records);
        lock (_gate)
        {
            _numbers.Add(number);
        }
    }

    /// <summary>Deletes a store, which must be closed. The deletion is durable after <see cref="Flush"/>.</summary>
    public void Delete(uint number)
    {
        using var records = Records(number);
        using (records.Use())
        {
            records.DeleteAll();
            records.Commit();
        }

        lock (_gate)
        {
            _numbers.Remove(number);
        }
    }

    /// <summary>Makes all changes before this call durable.</summary>
    public void Flush() => _database.Flush();

    /// <summary>Rewrites all stores without deleted data.</summary>
    public void Defragment()
    {
        _database.Flush();
        _database.Rewrite([], []);
    }

    /// <summary>Closes the database after running scans have ended. Changes that were not flushed are lost.</summary>
    public void Dispose() => _database.Dispose();

    /// <summary>Finds the stores by their records of metadata, which each has after its first commit.</summary>
    private static SortedSet<uint> Read(RocksDbDatabase database)
    {
        var numbers = new SortedSet<uint>();
        var next = new byte[sizeof(uint)];
        while (true)
        {
            using var iterator = database.Iterate(ColumnFamily.Metadata, next, [], snapshot: null, prefixBytes: 0);
            if (!iterator.MoveNext())
            {
                return numbers;
            }

            var number = BinaryPrimitives.ReadUInt32BigEndian(iterator.Key);
            numbers.Add(number);
            next = Prefix(number + 1);
        }
    }

    private static byte[] Prefix(uint number)
    {
        var prefix = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(prefix, number);
        return prefix;
    }

    private StoreRecords Records(uint number)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(number, uint.MaxValue);
        return new StoreRecords(_database, Prefix(number), Prefix(number + 1));
    }
}
