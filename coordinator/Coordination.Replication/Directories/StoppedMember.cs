using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Replication.Directories;

/// <summary>Maintains the data directory of a member that does not run.</summary>
public static class StoppedMember
{
    /// <summary>Rewrites the stores of all partitions without deleted data.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <exception cref="DataDirectoryException">
    /// A node uses the directory, it is no data directory, or a store cannot be read or written; the message says why.
    /// </exception>
    public static void Defragment(string dataDirectory) => Use(
        dataDirectory,
        static (path, _) =>
        {
            foreach (var store in FindStores(path))
            {
                using var state = RocksDbStateStore.Open(store, new StateStoreOptions());
                state.Defragment();
            }

            var shared = Path.Combine(path, DataFolders.State, SharedStateStores.DirectoryName);
            if (Directory.Exists(shared))
            {
                using var states = SharedStateStores.Open(shared, new StateStoreOptions());
                states.Defragment();
            }

            return true;
        },
        whenRunning: ", or defragment it while it runs, with --endpoints");

    /// <summary>Uses a data directory while no node can open it.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="use">Receives the absolute path and the identity.</param>
    /// <param name="whenRunning">What can be done instead of stopping a running node.</param>
    /// <exception cref="DataDirectoryException">
    /// A node uses the directory, it is no data directory, or it cannot be read or written; the message says why.
    /// </exception>
    internal static T Use<T>(string dataDirectory, Func<string, StoredIdentity, T> use, string whenRunning = "")
    {
        var path = Path.GetFullPath(dataDirectory);
        try
        {
            var identity = IdentityFile.Find(RealFileSystem.Instance, path)
                ?? throw new DataDirectoryException($"{path} is not the data directory of a coordinator.");
            using var held = DirectoryLock.TryTake(path);
            return held is not null
                ? use(path, identity)
                : throw new DataDirectoryException($"A running node uses {path}. Stop it{whenRunning}.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException(failure.Message, failure);
        }
    }

    /// <summary>
    /// Returns the directories of complete stores that have a database for themselves. Others have names with letters, and the next start
    /// deletes them.
    /// </summary>
    private static IEnumerable<string> FindStores(string path)
    {
        var states = Path.Combine(path, DataFolders.State);
        return Directory.Exists(states)
            ? Directory.GetDirectories(states).Where(static store => IsComplete(Path.GetFileName(store)))
            : [];
    }

    private static bool IsComplete(string name) => name.All(static character => character == '.' || char.IsAsciiDigit(character));
}
