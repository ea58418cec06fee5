namespace Coordination.Ctl.Backups;

/// <summary>
/// A temporary folder that only its owner can read. It has unencrypted data, so the folder of a killed process is deleted by the next one.
/// </summary>
internal sealed class ScratchFolder : IDisposable
{
    private const string Prefix = "coordctl-backup-";
    private const string LockName = "lock";

    /// <summary>A younger lock file may not be locked yet.</summary>
    private static readonly TimeSpan AbandonedAgeMin = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder;
    private readonly FileStream _lock;
    private readonly InterruptCleanup _cleanup;
    private int _paths;

    public ScratchFolder()
    {
        foreach (var other in Directory.EnumerateDirectories(Path.GetTempPath(), $"{Prefix}*"))
        {
            DeleteIfAbandoned(other);
        }

        _folder = Directory.CreateTempSubdirectory(Prefix);
        _lock = PrivateFile.Create(Path.Combine(_folder.FullName, LockName));
        _cleanup = new InterruptCleanup(() => _folder.Delete(recursive: true));
    }

    /// <summary>Returns a path in the folder at which nothing exists.</summary>
    public string NewPath() => Path.Combine(_folder.FullName, $"{_paths++}");

    public void Dispose()
    {
        _cleanup.Dispose();

        // Other processes leave a folder with a young lock file alone.
        File.SetLastWriteTimeUtc(_lock.SafeFileHandle, DateTime.UtcNow);
        _lock.Dispose();
        _folder.Delete(recursive: true);
    }

    private static void DeleteIfAbandoned(string folder)
    {
        try
        {
            var file = new FileInfo(Path.Combine(folder, LockName));
            if (file.Exists && DateTime.UtcNow - file.LastWriteTimeUtc > AbandonedAgeMin)
            {
                file.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
                Directory.Delete(folder, recursive: true);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder is in use, or belongs to another user.
        }
    }
}
