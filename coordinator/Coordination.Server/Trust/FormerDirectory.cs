using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Trust;

/// <summary>Finds the data of a machine whose address has changed. The default data directory is named after the address.</summary>
internal static class FormerDirectory
{
    /// <summary>Returns the directories of other members beside the default one; none with <c>--data-dir</c>.</summary>
    public static string[] FindAll(NodeOptions options, string path) => options.DataDirectory != $"{options.Name}.etcd"
        ? []
        : Array.FindAll(
            Directory.GetDirectories(Path.GetDirectoryName(path)!, "*.etcd"),
            other => other != path && new TrustFolder(other).HasAuthority);

    /// <summary>Keeps a machine that has moved from joining as a further member. Several members can share a folder in a trial.</summary>
    /// <exception cref="NodeStartException">The only other directory belongs to a stopped member.</exception>
    public static void CheckJoin(NodeOptions options, string path)
    {
        if (options.Trust?.Join is null || FindAll(options, path) is not [var other] || !DataDirectory.HasData(other))
        {
            return;
        }

        using var unused = DirectoryLock.TryTake(other);
        if (unused is not null)
        {
            throw new NodeStartException(
                $"--join would add a second member beside the stopped one in {other}. If its address has changed, add --data-dir={other}. "
                + $"To add another member, add --data-dir={path}.");
        }
    }
}
