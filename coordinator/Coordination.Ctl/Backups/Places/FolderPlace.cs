using Coordination.Storage.Files;

namespace Coordination.Ctl.Backups.Places;

/// <summary>A folder with backups. The first upload creates it. Only the owner can read the files.</summary>
internal sealed class FolderPlace(string folder) : IBackupPlace
{
    /// <summary>The end of the name of a file that is being written.</summary>
    public const string Unfinished = ".part";

    public string Address { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>(
        Path.Exists(Address) ? [.. new DirectoryInfo(Address).EnumerateFiles().Select(static file => file.Name)] : []);

    public async Task UploadAsync(string path, string name, CancellationToken cancellationToken)
    {
        PrivateFile.CreateDirectory(Address);
        var target = Path.Combine(Address, name);
        try
        {
            await using (var file = PrivateFile.Create(target + Unfinished))
            {
                await CopyAsync(path, file, cancellationToken);
                file.Flush(flushToDisk: true);
            }

            File.Move(target + Unfinished, target, overwrite: true);
            RealFileSystem.Instance.SyncDirectory(Address);
        }
        finally
        {
            File.Delete(target + Unfinished);
        }
    }

    public Task DownloadAsync(string name, Stream target, CancellationToken cancellationToken) =>
        CopyAsync(Path.Combine(Address, name), target, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        if (Directory.Exists(Address))
        {
            File.Delete(Path.Combine(Address, name));
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
    }

    private static async Task CopyAsync(string path, Stream target, CancellationToken cancellationToken)
    {
        await using var source = File.OpenRead(path);
        await source.CopyToAsync(target, 1 << 20, cancellationToken);
    }
}
