using Coordination.Replication.Directories;
using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Elastic;

/// <summary>The data directory of a process while no node runs in it. Files of the application in it are left alone.</summary>
internal sealed class MemberFolder(string path)
{
    /// <summary>The name of the file with which an operator allows one new cluster.</summary>
    public const string PermitName = "create-cluster";

    /// <summary>The name that the identity file has while the data of a removed member are being deleted.</summary>
    private const string RemovedName = IdentityFile.FileName + ".removed";

    private static readonly string[] MemberFolders = [DataFolders.Log, DataFolders.State, "participants", "skipped-entries"];

    public string PermitPath => Path.Combine(path, PermitName);

    public bool HasPermit => File.Exists(PermitPath);

    private bool HasData => LogFolder.HasLog(path) || Directory.Exists(Path.Combine(path, DataFolders.State));

    /// <summary>Returns the member that owns the directory, or null. Completes a deletion that a crash has interrupted.</summary>
    /// <exception cref="NodeStartException">The directory is damaged.</exception>
    public StoredIdentity? FindOwner()
    {
        if (File.Exists(Path.Combine(path, RemovedName)))
        {
            Clear();
        }

        try
        {
            var owner = IdentityFile.Find(RealFileSystem.Instance, path);

            // The identity file of the first member lists only that member. With an empty log, it would create the cluster a second time.
            var isDamaged = owner is null ? HasData : owner is { HasJoined: false, Members.Count: 1 } && !HasData && !HasPermit;
            return !isDamaged ? owner : throw new NodeStartException(
                $"The data directory {path} has only a part of a member's files. Restore it, or empty it to join the cluster again.");
        }
        catch (DataDirectoryException damage)
        {
            throw new NodeStartException(damage.Message, damage);
        }
    }

    /// <summary>Deletes the permit durably, if there is one.</summary>
    public void DeletePermit()
    {
        if (HasPermit)
        {
            File.Delete(PermitPath);
            RealFileSystem.Instance.SyncDirectory(path);
        }
    }

    /// <summary>
    /// Deletes the files of a removed member. The identity file is renamed first, so the member cannot start with partial data.
    /// </summary>
    /// <exception cref="NodeStartException">Another node uses the directory.</exception>
    public void Clear()
    {
        using var held = DirectoryLock.TryTake(path)
            ?? throw new NodeStartException($"The data directory {path} is in use by another node.");
        var disk = RealFileSystem.Instance;
        var (identity, removed) = (Path.Combine(path, IdentityFile.FileName), Path.Combine(path, RemovedName));
        if (File.Exists(identity))
        {
            disk.Rename(identity, removed);
            disk.SyncDirectory(path);
        }

        foreach (var folder in MemberFolders.Select(name => new DirectoryInfo(Path.Combine(path, name))).Where(static each => each.Exists))
        {
            // The log can be a link to a folder on another disk, which must be empty for the next member.
            Array.ForEach(folder.GetFiles(), static file => file.Delete());
            folder.Delete(recursive: true);
        }

        disk.SyncDirectory(path);
        File.Delete(removed);
    }
}
