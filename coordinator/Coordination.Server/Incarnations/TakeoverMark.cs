using Coordination.Replication.Directories;
using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Incarnations;

/// <summary>
/// A file that exists from a <c>--force-new-cluster</c> until the next start without that flag. It reveals a flag that was left in the
/// settings, which would remove the new members at the next reboot and lose their latest writes.
/// </summary>
internal static class TakeoverMark
{
    private const string FileName = "forced";

    /// <summary>Creates the file durably.</summary>
    /// <exception cref="NodeStartException">The directory cannot be written.</exception>
    public static void Set(string dataDirectory) => Change(dataDirectory, static file => File.Create(file).Dispose());

    /// <summary>Checks a start with the flag, and deletes the file at any other start. The directory must not be locked yet.</summary>
    /// <exception cref="NodeStartException">The flag was never removed, and the cluster has other voters again.</exception>
    public static void Check(NodeOptions options)
    {
        var path = Path.GetFullPath(options.DataDirectory);
        var file = Path.Combine(path, FileName);
        if (!File.Exists(file))
        {
            return;
        }

        if (!options.ForceNewCluster)
        {
            Change(path, File.Delete);
        }
        else if (HasOtherVoters(path))
        {
            throw new NodeStartException(
                "This member has already used --force-new-cluster, and would now remove the members that were added since. Remove the "
                + $"flag and --raise-revisions from its settings. If the cluster has lost its quorum again, delete {file} instead.");
        }
    }

    private static bool HasOtherVoters(string path)
    {
        try
        {
            return StoppedMember.Read(path).Voters.Count > 1;
        }
        catch (DataDirectoryException refusal)
        {
            throw new NodeStartException(refusal.Message, refusal);
        }
    }

    private static void Change(string path, Action<string> change)
    {
        try
        {
            change(Path.Combine(path, FileName));
            RealFileSystem.Instance.SyncDirectory(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Unusable(path, failure);
        }
    }
}
