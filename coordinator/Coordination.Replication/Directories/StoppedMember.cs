using Coordination.Replication.Hosting;
using Coordination.Replication.Repairs;
using Coordination.Storage.Files;
using Coordination.Storage.State;
using Coordination.Storage.Wal;

namespace Coordination.Replication.Directories;

/// <summary>Maintains the data directory of a member that does not run.</summary>
public static class StoppedMember
{
    /// <summary>Reads the identity and the log, and changes nothing.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <exception cref="DataDirectoryException">
    /// A node uses the directory, it is no data directory, or its log is damaged; the message says why.
    /// </exception>
    public static StoredMember Read(string dataDirectory) => Use(
        dataDirectory,
        static (path, identity) =>
        {
            var log = DamagedLog.Read(path, identity.ClusterId, identity.MemberId);
            var partitions = log.Partitions.Where(static partition => SoleMember.HasData(partition.Value))
                .ToDictionary(static partition => partition.Key.Value, static partition => partition.Value);
            return new StoredMember(
                identity,
                partitions.TryGetValue(0, out var first) ? [.. SoleMember.FindMembership(first).Voters.Select(static id => id.Value)] : [],
                partitions.ToDictionary(static partition => partition.Key, static partition => EndOf(partition.Value)),
                log.FindDamaged().Count(static entry => !entry.IsSkipped), DataFolders.ReadFreeBytes(path))
            {
                IsRejected = File.Exists(Path.Combine(path, DataFolders.SecondCluster)),
            };
        },
        whenRunning: ", or examine the running cluster with --endpoints");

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

    private static LogEnd EndOf(RecoveredPartition log) => log.Entries is [.., var last]
        ? new LogEnd(last.Term.Value, last.Index.Value)
        : new LogEnd(log.Snapshot.Term.Value, log.Snapshot.Index.Value);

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
