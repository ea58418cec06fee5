using System.Globalization;
using Coordination.Raft.Identity;
using Coordination.StateMachine;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Partitions;
using Coordination.Storage.Committing;
using Coordination.Storage.State;

namespace Coordination.Replication.Snapshots;

/// <summary>
/// The storage of a replica: its part of the node's log, and its store. A snapshot replaces the whole directory of the store. Only the
/// replica's loop uses it, but other threads create copies.
/// </summary>
/// <remarks>
/// The directory of a store has the name of its partition. If it came as a snapshot, the name also contains the snapshot's index. It is
/// moved there before the log starts with the snapshot. After a crash, the valid store is therefore the newest one that the log knows:
/// newer ones were never acknowledged, and older ones were not deleted yet.
/// </remarks>
internal sealed class ReplicaStorage : IDisposable
{
    private readonly IStoreDirectories _directories;
    private readonly string _states;
    private readonly string _name;

    /// <summary>Stores that were replaced by snapshots and still have readers.</summary>
    private readonly List<WeakReference<IDurableStateStore>> _replaced = [];
    private string _directory;

    private ReplicaStorage(
        IStoreDirectories directories, string states, PartitionId partition, string directory, IDurableStateStore store,
        ICommitter committer)
    {
        _directories = directories;
        _states = states;
        _name = partition.ToString();
        _directory = directory;
        Partition = partition;
        Store = store;
        Committer = committer;
    }

    public PartitionId Partition { get; }

    public ICommitter Committer { get; }

    /// <summary>Gets the current store.</summary>
    public IDurableStateStore Store { get; private set; }

    /// <summary>Gets or sets the initial phase of the partition.</summary>
    public PartitionPhase BegunAs { get; set; } = PartitionPhase.Serving;

    /// <summary>Gets or sets the callback for every store that is opened after the first one.</summary>
    public Action<IDurableStateStore>? Opened { get; set; }

    /// <summary>Opens the store of a log that starts after <paramref name="logBase"/>, and deletes the remains of a crash.</summary>
    public static ReplicaStorage Open(
        IStoreDirectories directories, string states, PartitionId partition, LogIndex logBase, ICommitter committer)
    {
        var first = Path.Combine(states, partition.ToString());
        var installed = FindInstalled(directories, states, partition);
        var directory = FindValid(installed, logBase) ?? first;
        foreach (var path in installed.Where(path => path != directory))
        {
            directories.Delete(path);
        }

        var store = directories.Open(directory, logBase.Value);
        if (directory != first && directories.Exists(first))
        {
            directories.Delete(first);
        }

        return new ReplicaStorage(directories, states, partition, directory, store, committer);
    }

    /// <summary>Returns the directory with the valid store of a log that starts after <paramref name="logBase"/>.</summary>
    public static string FindDirectory(IStoreDirectories directories, string states, PartitionId partition, LogIndex logBase) =>
        FindValid(FindInstalled(directories, states, partition), logBase) ?? Path.Combine(states, partition.ToString());

    /// <summary>
    /// Deletes all stores in a folder except those of <paramref name="partitions"/>, because their replicas were dropped. The deletion is
    /// durable for the reason given at <see cref="Delete"/>. Called at each start, after <see cref="Open"/> and before any replica runs.
    /// </summary>
    public static void DeleteOthers(IStoreDirectories directories, string states, IEnumerable<PartitionId> partitions)
    {
        var kept = partitions.Select(static partition => partition.ToString()).ToHashSet(StringComparer.Ordinal);
        DeleteAll(directories, states, path => !kept.Contains(Path.GetFileNameWithoutExtension(path)));

        // A deleted snapshot must not return after a power cut: once the log has passed its index, it would count as the valid store.
        // An earlier start may have deleted it, and ended before this point.
        directories.SyncDirectories(states);
    }

    /// <summary>
    /// Deletes the store of a dropped replica after it was closed. The deletion is durable, so that the next replica of the partition
    /// cannot find the old store after a crash.
    /// </summary>
    public void Delete() => DeleteAll(_directories, _states, path => Path.GetFileNameWithoutExtension(path) == _name);

    /// <summary>Opens the state in the store, or what is left of it if its keys were discarded.</summary>
    public PartitionState OpenState(long cachedValueBytes) => Store.HasKeys ? new(Store, cachedValueBytes, BegunAs) : OpenUnloadedState();

    /// <inheritdoc cref="PartitionState.OpenUnloaded"/>
    public PartitionState OpenUnloadedState() => PartitionState.OpenUnloaded(Store, BegunAs);

    /// <summary>
    /// Returns a new directory for a copy or an incoming snapshot. It does not exist yet, and is deleted at the next start at the latest.
    /// </summary>
    public string NewDirectory() => Path.Combine(_states, $"{_name}.copy{_directories.NewNumber()}");

    /// <inheritdoc cref="IStoreDirectories.CreateTemporaryFile"/>
    public Stream CreateTemporaryFile() => _directories.CreateTemporaryFile(Path.Combine(_states, $"backlog{_directories.NewNumber()}"));

    /// <summary>Deletes a directory of <see cref="NewDirectory"/> if it exists.</summary>
    public void Discard(string directory)
    {
        if (_directories.Exists(directory))
        {
            _directories.Delete(directory);
        }
    }

    /// <summary>Copies the store with hard links.</summary>
    /// <returns>The index of the last entry in the copy.</returns>
    public ulong Copy(string directory)
    {
        Store.Checkpoint(directory);
        using var copy = _directories.Open(directory, 0);
        return copy.LoadMetadata().AppliedIndex;
    }

    /// <summary>
    /// Copies the store to a directory outside of this node's stores. The copy is durable, and complete if the directory exists.
    /// </summary>
    public void Export(string directory)
    {
        var incomplete = $"{directory}.new";
        Discard(incomplete);
        try
        {
            Store.Checkpoint(incomplete);
        }
        catch
        {
            Discard(incomplete);
            throw;
        }

        _directories.Sync(incomplete);
        _directories.Move(incomplete, directory);
        _directories.Sync(Path.GetDirectoryName(directory)!);
    }

    /// <summary>Copies only what a witness has.</summary>
    /// <returns>The index of the last entry in the copy.</returns>
    public ulong CopyMetadata(string directory)
    {
        var complete = NewDirectory();
        try
        {
            Store.Checkpoint(complete);
            using var source = _directories.Open(complete, 0);
            using var target = _directories.Open(directory, 0);
            MetadataCopy.Write(source, target);
            return target.Flush();
        }
        finally
        {
            Discard(complete);
        }
    }

    /// <summary>Checks a store that arrived as the snapshot at <paramref name="index"/>. Thread-safe.</summary>
    /// <exception cref="IOException">The store is damaged, or not that snapshot.</exception>
    public void Check(string directory, LogIndex index)
    {
        using var store = _directories.Open(directory, 0);
        var applied = store.LoadMetadata().AppliedIndex;
        if (applied != index.Value)
        {
            throw new IOException($"{directory}: the snapshot of entry {index} contains entry {applied}.");
        }
    }

    /// <summary>
    /// Checks a store that arrived as the snapshot at <paramref name="index"/>, and moves it to its final directory. The move is durable.
    /// The store becomes valid when the log starts with the snapshot.
    /// </summary>
    /// <inheritdoc cref="Check" path="/exception"/>
    public void Stage(string directory, LogIndex index)
    {
        Check(directory, index);
        _directories.Sync(directory);
        _directories.Move(directory, PathOf(index));
        _directories.Sync(_states);
    }

    /// <summary>
    /// Switches to the staged store, with which the log starts now. The previous one stays open without its files as long as views read it,
    /// but not longer than this object.
    /// </summary>
    public void Install(LogIndex index)
    {
        var retired = _directory;
        _replaced.RemoveAll(static replaced => !replaced.TryGetTarget(out _));
        _replaced.Add(new WeakReference<IDurableStateStore>(Store));
        _directory = PathOf(index);
        Store = _directories.Open(_directory, index.Value);
        Opened?.Invoke(Store);
        _directories.DeleteWithReaders(retired);
    }

    /// <summary>
    /// Closes the current store and the replaced ones. An open store would prevent the next replica from using the folder.
    /// </summary>
    public void Dispose()
    {
        Store.Dispose();
        foreach (var replaced in _replaced)
        {
            if (replaced.TryGetTarget(out var store))
            {
                store.Dispose();
            }
        }
    }

    /// <summary>Returns the directories of received snapshots and copies.</summary>
    private static string[] FindInstalled(IStoreDirectories directories, string states, PartitionId partition) =>
        [.. directories.List(states).Where(path => Path.GetFileName(path).StartsWith($"{partition}.", StringComparison.Ordinal))];

    /// <summary>Returns the newest snapshot that the log knows; null for none.</summary>
    private static string? FindValid(string[] installed, LogIndex logBase) =>
        installed.Where(path => IndexOf(path) is { } index && index <= logBase.Value).MaxBy(IndexOf);

    private static void DeleteAll(IStoreDirectories directories, string states, Func<string, bool> isDue)
    {
        string[] due = [.. directories.List(states).Where(isDue)];
        foreach (var path in due)
        {
            directories.Delete(path);
        }

        if (due.Length > 0)
        {
            directories.Sync(states);
        }
    }

    private string PathOf(LogIndex index) => Path.Combine(_states, string.Create(CultureInfo.InvariantCulture, $"{_name}.{index.Value}"));

    private static ulong? IndexOf(string path) =>
        ulong.TryParse(Path.GetExtension(path).AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : null;
}
