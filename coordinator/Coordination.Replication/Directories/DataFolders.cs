using Coordination.Storage.Files;

namespace Coordination.Replication.Directories;

/// <summary>The folders in the data directory of a member.</summary>
public static class DataFolders
{
    /// <summary>The name of the folder with the write-ahead log, or of the link to it.</summary>
    public const string Log = "wal";

    /// <summary>The name of the folder with the stores of the partitions.</summary>
    public const string State = "state";

    /// <summary>The file that blocks the start of a member that was removed, or whose cluster was replaced.</summary>
    public const string SecondCluster = "second-cluster";

    /// <summary>Returns the free space of a data directory, or of its log if that is on a disk with less.</summary>
    public static long ReadFreeBytes(string dataDirectory)
    {
        var directory = Path.GetFullPath(dataDirectory);
        var files = RealFileSystem.Instance;
        return Math.Min(files.GetFreeBytes(directory), files.GetFreeBytes(Path.Combine(directory, Log)));
    }

    /// <summary>
    /// Creates the folder of <c>--wal-dir</c> for a data directory without a log. The directory gets a link to it, so the log is also found
    /// without the setting.
    /// </summary>
    /// <exception cref="DataDirectoryException">The folder has files of another member, or cannot be created.</exception>
    public static void LinkLog(string dataDirectory, string folder)
    {
        try
        {
            var target = Path.GetFullPath(folder);
            RealFileSystem.Instance.CreateDirectory(target);
            if (Directory.EnumerateFileSystemEntries(target).Any())
            {
                throw new DataDirectoryException(
                    $"--wal-dir={folder} has files, and the data directory {dataDirectory} has no log. Give an empty folder, or the data "
                    + "directory that belongs to these files.");
            }

            Directory.CreateSymbolicLink(Path.Combine(dataDirectory, Log), target);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException(
                $"--wal-dir={folder} cannot be used: {exception.Message.TrimEnd('.')}. Make it writable, or give another folder.",
                exception);
        }
    }
}
