using Coordination.Ctl.Backups.Places;

namespace Coordination.Ctl.Tests.Backups.Saving;

/// <summary>Returns the same content for every file.</summary>
internal sealed class WrongPlace(FolderPlace folder, byte[] content) : IBackupPlace
{
    public string Address => folder.Address;

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) => folder.ListAsync(cancellationToken);

    public Task UploadAsync(string path, string name, CancellationToken cancellationToken) =>
        folder.UploadAsync(path, name, cancellationToken);

    public async Task DownloadAsync(string name, Stream target, CancellationToken cancellationToken) =>
        await target.WriteAsync(content, cancellationToken);

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => folder.DeleteAsync(name, cancellationToken);

    public void Dispose() => folder.Dispose();
}
