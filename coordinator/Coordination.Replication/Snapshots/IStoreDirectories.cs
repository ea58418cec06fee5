using Coordination.Storage.State;

namespace Coordination.Replication.Snapshots;

/// <summary>The directories of the stores, on disk or in a simulation. Thread-safe.</summary>
internal interface IStoreDirectories
{
    /// <summary>Opens or creates the store in a directory.</summary>
    /// <exception cref="IOException">The store is damaged, or its state is older than <paramref name="appliedIndexMin"/>.</exception>
    IDurableStateStore Open(string directory, ulong appliedIndexMin);

    /// <summary>Returns whether a directory exists.</summary>
    bool Exists(string directory);

    /// <summary>Returns the full paths of the directories in a folder; empty if the folder does not exist.</summary>
    IReadOnlyList<string> List(string folder);

    /// <summary>Returns a number that was not returned before, for names that later replicas of a partition must not reuse.</summary>
    int NewNumber();

    /// <summary>Creates a file that lasts until it is closed or the process ends. A simulation keeps it in memory.</summary>
    Stream CreateTemporaryFile(string path) => new MemoryStream();

    /// <summary>Renames a directory.</summary>
    void Move(string from, string to);

    /// <summary>Makes the names in a folder durable.</summary>
    void Sync(string folder);

    /// <summary>Like <see cref="Sync"/>, but only for stores with a directory of their own. So it needs no disk space.</summary>
    void SyncDirectories(string folder);

    /// <summary>Deletes a directory with its content.</summary>
    void Delete(string directory);

    /// <summary>
    /// Deletes a directory whose store may still have readers, which continue. It can still exist until the next start.
    /// </summary>
    void DeleteWithReaders(string directory);
}
