using System.Globalization;
using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The stores of a node in RocksDB. Partition 0, which has most of the data, has a separate database, and so has each received snapshot.
/// The other stores share one, because even an empty database takes several hundred kilobytes. Callers see each store as a directory. If
/// a partition really has a directory, its records in the shared database are outdated.
/// </summary>
/// <param name="states">The folder of the stores.</param>
/// <param name="memory">The memory that all stores share; null for separate memory.</param>
/// <param name="canShare">Returns whether new stores can be in the shared database.</param>
internal sealed class RocksDbDirectories(string states, StoreMemory? memory, Func<bool> canShare) : IStoreDirectories, IDisposable
{
    private readonly string _sharedPath = Path.Combine(states, SharedStateStores.DirectoryName);
    private readonly StateStoreOptions _options = new() { Memory = memory };
    private readonly Lock _gate = new();
    private volatile SharedStateStores? _shared;
    private volatile bool _hasDeleted;
    private int _numbers;

    /// <summary>Gets the database for the stores of several partitions.</summary>
    public SharedStateStores Shared
    {
        get
        {
            lock (_gate)
            {
                return _shared ??= SharedStateStores.Open(_sharedPath, _options);
            }
        }
    }

    private bool HasShared => _shared is not null || Directory.Exists(_sharedPath);

    /// <inheritdoc/>
    public IDurableStateStore Open(string directory, ulong appliedIndexMin)
    {
        if (Directory.Exists(directory) || !TryGetNumber(directory, out var number))
        {
            return RocksDbStateStore.Open(directory, _options, appliedIndexMin);
        }

        return IsShared(number) || canShare()
            ? Shared.Open(number, appliedIndexMin)
            : RocksDbStateStore.Open(directory, _options, appliedIndexMin);
    }

    /// <inheritdoc/>
    public bool Exists(string directory) =>
        Directory.Exists(directory) || (TryGetNumber(directory, out var number) && IsShared(number));

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder)
    {
        var directories = Directory.Exists(folder)
            ? Directory.GetDirectories(folder).Where(path => path != _sharedPath)
            : [];
        return HasShared && folder == states
            ? [.. directories.Union(Shared.Numbers.Select(number => Path.Combine(states, number.ToString(CultureInfo.InvariantCulture))))]
            : [.. directories];
    }

    /// <inheritdoc/>
    public int NewNumber() => Interlocked.Increment(ref _numbers);

    /// <inheritdoc/>
    public Stream CreateTemporaryFile(string path)
    {
        // Without a name, the file leaves no data behind after a crash.
        var file = new FileStream(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);
        File.Delete(path);
        return file;
    }

    /// <inheritdoc/>
    public void Move(string from, string to) => Directory.Move(from, to);

    /// <inheritdoc/>
    public void Sync(string folder)
    {
        if (_hasDeleted)
        {
            _hasDeleted = false;
            Shared.Flush();
        }

        SyncDirectories(folder);
    }

    /// <inheritdoc/>
    public void SyncDirectories(string folder) => RealFileSystem.Instance.SyncDirectory(folder);

    /// <inheritdoc/>
    public void Delete(string directory)
    {
        if (TryGetNumber(directory, out var number) && IsShared(number))
        {
            Shared.Delete(number);
            _hasDeleted = true;
        }

        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <inheritdoc/>
    public void DeleteWithReaders(string directory)
    {
        // Files without a name stay readable, but deleted records do not.
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _shared?.Dispose();

    /// <summary>Returns whether a partition has a store in the shared database.</summary>
    private bool IsShared(uint number) => HasShared && Shared.Contains(number);

    /// <summary>Gets the number of a partition whose store can be in the shared database.</summary>
    private bool TryGetNumber(string directory, out uint number) =>
        uint.TryParse(Path.GetFileName(directory), NumberStyles.None, CultureInfo.InvariantCulture, out number)
        && number > 0 && Path.GetDirectoryName(directory) == states;
}
