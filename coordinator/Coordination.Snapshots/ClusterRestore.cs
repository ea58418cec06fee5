using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Store;
using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Snapshots;

/// <summary>Creates the data directory of a member of a new cluster from a snapshot.</summary>
public static class ClusterRestore
{
    /// <summary>Restores a snapshot. The directory appears complete, or not at all.</summary>
    /// <returns>The revision of the restored store.</returns>
    /// <exception cref="DataDirectoryException">The snapshot or the directory cannot be used; the message says why.</exception>
    public static long Run(RestoreRequest request)
    {
        var target = Path.GetFullPath(request.DataDirectory);
        if (Path.Exists(target) && (!Directory.Exists(target) || Directory.EnumerateFileSystemEntries(target).Any()))
        {
            throw new DataDirectoryException($"{target} exists already. Give another --data-dir, or remove it.");
        }

        var unfinished = target + ".restoring";
        try
        {
            Remove(unfinished);
            RealFileSystem.Instance.CreateDirectory(unfinished);
            var (restored, hash) = FillStore(unfinished, request);
            request.AddFiles?.Invoke(unfinished);
            var identity = request.Identity with { Incarnation = new Incarnation(Id: 0, Term: 0, hash) };

            // A folder inside the data directory would make it exist too early. The log's usual folder is on the same disk.
            if (request.LogDirectory is { } folder && !IsInside(folder, target))
            {
                DataFolders.LinkLog(unfinished, folder);
            }

            RestoredGroup.CreateLog(
                new PartitionHostOptions
                {
                    DataDirectory = unfinished,
                    ClusterId = identity.ClusterId,
                    MemberId = identity.MemberId,
                    Members = [.. identity.Members.Select(static member => member.Id)],
                },
                SnapshotRestore.AppliedIndex);
            IdentityFile.Write(
                RealFileSystem.Instance, unfinished,
                identity with { RestoredRevision = request.RaisesRevisions ? restored.Revision : null });
            if (Directory.Exists(target))
            {
                Directory.Delete(target);
            }

            Directory.Move(unfinished, target);
            RealFileSystem.Instance.SyncDirectory(Path.GetDirectoryName(target) ?? target);
            return restored.Revision;
        }
        catch (InvalidDataException damage)
        {
            throw new DataDirectoryException($"{request.Path} cannot be restored: {damage.Message}.", damage);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException($"The snapshot cannot be restored: {failure.Message.TrimEnd('.')}.", failure);
        }
        finally
        {
            Remove(unfinished);
        }
    }

    private static (StoreMetadata Restored, ulong Hash) FillStore(string directory, RestoreRequest request)
    {
        using var snapshot = SnapshotFile.Open(request.Path, Path.Combine(directory, "snapshot"), request.SkipsDigest);
        using var store = RocksDbStateStore.Open(RestoredGroup.GetStoreDirectory(directory), new StateStoreOptions());
        var restored = SnapshotRestore.Run(
            snapshot.Content, store, request.RevisionsAdded, request.MarksCompacted, request.Progress, request.OnChange);
        store.Flush();
        return (restored, RestoredHash.Of(snapshot.Content, restored));
    }

    private static bool IsInside(string folder, string directory) =>
        Path.GetRelativePath(directory, folder).Split(Path.DirectorySeparatorChar)[0] != "..";

    private static void Remove(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}
