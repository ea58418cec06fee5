using Coordination.Replication.Directories;

namespace Coordination.Server.Identity;

/// <summary>Puts the write-ahead log of a new member into the folder of <c>--wal-dir</c>, for example on a faster disk.</summary>
internal static partial class LogFolder
{
    /// <summary>
    /// Returns whether the data directory has a log. A link to an empty folder was created by a start that was interrupted.
    /// </summary>
    public static bool HasLog(string dataDirectory)
    {
        var folder = new DirectoryInfo(Path.Combine(dataDirectory, DataFolders.Log));
        return folder.Exists && (folder.LinkTarget is null || folder.EnumerateFileSystemInfos().Any());
    }

    /// <summary>Creates the folder and the link to it, unless the member has a log.</summary>
    /// <exception cref="NodeStartException">The folder has files of another member, or cannot be created.</exception>
    public static void Prepare(string dataDirectory, string? folder, ILogger logger)
    {
        if (folder is null)
        {
            return;
        }

        var target = Path.GetFullPath(folder);
        var link = new DirectoryInfo(Path.Combine(dataDirectory, DataFolders.Log));
        if (link.Exists)
        {
            var current = link.ResolveLinkTarget(returnFinalTarget: false)?.FullName ?? link.FullName;
            if (current != target)
            {
                LogStays(logger, current, target);
            }

            return;
        }

        try
        {
            DataFolders.LinkLog(dataDirectory, folder);
        }
        catch (DataDirectoryException refusal)
        {
            throw new NodeStartException(refusal.Message, refusal);
        }
    }

    [LoggerMessage(
        EventId = 5030, Level = LogLevel.Warning,
        Message = "the write-ahead log stays in {Current}; to move it to {Wanted}, stop the node, move the folder, and leave a link there")]
    private static partial void LogStays(ILogger logger, string current, string wanted);
}
