using Coordination.Replication.Directories;

namespace Coordination.Server.Identity;

/// <summary>
/// Takes all permissions on the data of a member away from other users of the machine: earlier releases left them readable, and copies can
/// be. RocksDB creates its files with the process's umask, but in directories that only the owner can enter.
/// </summary>
internal static partial class DataPermissions
{
    /// <summary>Skips directories that this user cannot read. Opening the store reports them.</summary>
    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = true };

    /// <summary>Corrects a data directory and everything in it, including a log in another folder.</summary>
    public static void Correct(string dataDirectory, ILogger logger)
    {
        var log = new DirectoryInfo(Path.Combine(dataDirectory, DataFolders.Log));
        var linked = log.Exists ? log.ResolveLinkTarget(returnFinalTarget: true)?.FullName : null;
        foreach (var path in linked is null ? [dataDirectory] : new[] { dataDirectory, linked })
        {
            if (!Correct(new DirectoryInfo(path)))
            {
                LogReadable(logger, path);
            }
        }
    }

    /// <summary>Returns whether all permissions are right now. Does not follow links, whose targets may not belong to the node.</summary>
    private static bool Correct(DirectoryInfo directory)
    {
        var isCorrect = PrivateFile.TryForbid(directory.FullName, PrivateFile.GroupAndOthers);
        foreach (var entry in directory.EnumerateFileSystemInfos("*", Everything))
        {
            if (entry.LinkTarget is null)
            {
                isCorrect &= entry is DirectoryInfo folder
                    ? Correct(folder)
                    : PrivateFile.TryForbid(entry.FullName, PrivateFile.GroupAndOthers);
            }
        }

        return isCorrect;
    }

    [LoggerMessage(
        EventId = 5033, Level = LogLevel.Warning,
        Message = "other users of this machine may be able to read data in {Directory}, and this user may not change its permissions; run "
            + "'chmod -R go= {Directory}' as the owner")]
    private static partial void LogReadable(ILogger logger, string directory);
}
