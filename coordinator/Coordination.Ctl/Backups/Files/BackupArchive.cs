using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.Backups.Saving;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Files;

/// <summary>The files of the backups in a place. Encrypts and decrypts them if it has a key.</summary>
internal sealed class BackupArchive(IBackupPlace place, BackupCipher? cipher) : IDisposable
{
    private const int DocumentBytesMax = 64 * 1024;

    public string Address => place.Address;

    public bool IsEncrypted => cipher is not null;

    /// <summary>Returns the files of backups, the oldest first. Other files are ignored.</summary>
    public async Task<IReadOnlyList<BackupFile>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await place.ListAsync(cancellationToken)).Select(BackupFile.Parse).OfType<BackupFile>().OrderBy(static file => file.Time)];

    /// <summary>Stores a local file, and deletes it.</summary>
    public async Task UploadAsync(string path, BackupFile file, CancellationToken cancellationToken)
    {
        if (file.IsEncrypted)
        {
            using var content = OpenLocal(path);
            cipher!.Encrypt(content, file.Name);
        }

        await place.UploadAsync(path, file.Name, cancellationToken);
        File.Delete(path);
    }

    /// <summary>Fetches a snapshot or changes, decrypted, and passes the path of the local copy to a reader.</summary>
    /// <exception cref="CommandException">The key is missing or wrong, or the file is damaged.</exception>
    public async Task<T> ReadAsync<T>(BackupFile file, ScratchFolder scratch, Func<string, T> read, CancellationToken cancellationToken)
    {
        // With a key, an unencrypted file is refused, because anyone with access to the place could have written it.
        if (file.IsEncrypted != IsEncrypted)
        {
            throw new CommandException(ExitCode.Error, file.IsEncrypted
                ? $"{Address}/{file.Name} is encrypted. Give its key with --encryption-key-file."
                : $"{Address}/{file.Name} is not encrypted. If you expect that, leave out --encryption-key-file.");
        }

        var path = scratch.NewPath();
        await using (var target = PrivateFile.Create(path))
        {
            await place.DownloadAsync(file.Name, target, cancellationToken);
        }

        return Explain(file, () =>
        {
            if (cipher is not null)
            {
                using var content = OpenLocal(path);
                cipher.Decrypt(content, file.Name);
            }

            return read(path);
        });
    }

    /// <summary>Stores a small secret. It is encrypted in memory, so no temporary file has it. The archive must have a key.</summary>
    public async Task WriteSecretAsync(BackupFile file, byte[] secret, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream();
        await content.WriteAsync(secret, cancellationToken);
        cipher!.Encrypt(content, file.Name);
        using var scratch = new ScratchFolder();
        var path = scratch.NewPath();
        await File.WriteAllBytesAsync(path, content.ToArray(), cancellationToken);
        await place.UploadAsync(path, file.Name, cancellationToken);
    }

    /// <summary>Fetches a secret, and decrypts it in memory. The archive must have a key.</summary>
    /// <exception cref="CommandException">The key is wrong, or the file is damaged.</exception>
    public async Task<byte[]> ReadSecretAsync(BackupFile file, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(await DownloadAsync(file, cancellationToken));
        return Explain(file, () =>
        {
            cipher!.Decrypt(content, file.Name);
            return content.ToArray();
        });
    }

    /// <summary>Runs a reader of a file's content.</summary>
    /// <exception cref="CommandException">The reader found damage.</exception>
    public T Explain<T>(BackupFile file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception damage) when (damage is InvalidDataException or JsonException)
        {
            throw new CommandException(ExitCode.Error, $"{Address}/{file.Name} cannot be used: {damage.Message.TrimEnd('.')}.");
        }
    }

    public string DescribeMissingSnapshot(BackupFile description) =>
        $"{Address}/{BackupFile.Snapshot(description.Backup, IsEncrypted).Name} is missing.";

    public Task WriteDescriptionAsync(BackupDescription backup, CancellationToken cancellationToken) =>
        WriteAsync(BackupFile.Description(backup.Time), backup, BackupJson.Default.BackupDescription, cancellationToken);

    /// <exception cref="CommandException">The file is damaged.</exception>
    public async Task<BackupDescription> ReadDescriptionAsync(BackupFile file, CancellationToken cancellationToken) =>
        await ReadAsync(file, BackupJson.Default.BackupDescription, cancellationToken) with { Place = Address };

    /// <summary>Stores why nothing follows a backup. A failure is only a warning, because the cluster gets the reason too.</summary>
    public async Task NoteGapAsync(DateTime backup, BackupFailure reason, CancellationToken cancellationToken)
    {
        try
        {
            await WriteAsync(BackupFile.Gap(backup), reason, BackupJson.Default.BackupFailure, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(
                $"warning: the list of {Address} will not show the gap: {failure.Message}", CancellationToken.None);
        }
    }

    /// <exception cref="CommandException">The file is damaged.</exception>
    public Task<BackupFailure> ReadGapAsync(BackupFile file, CancellationToken cancellationToken) =>
        ReadAsync(file, BackupJson.Default.BackupFailure, cancellationToken);

    public Task DeleteAsync(BackupFile file, CancellationToken cancellationToken) => place.DeleteAsync(file.Name, cancellationToken);

    public void Dispose() => place.Dispose();

    private static FileStream OpenLocal(string path) => new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);

    private async Task WriteAsync<T>(BackupFile file, T document, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using var scratch = new ScratchFolder();
        var path = scratch.NewPath();
        await File.WriteAllTextAsync(path, $"{JsonSerializer.Serialize(document, type)}\n", cancellationToken);
        await UploadAsync(path, file, cancellationToken);
    }

    private async Task<T> ReadAsync<T>(BackupFile file, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var content = await DownloadAsync(file, cancellationToken);
        return Explain(file, () => JsonSerializer.Deserialize(content, type) ?? throw new InvalidDataException("it is empty"));
    }

    private async Task<byte[]> DownloadAsync(BackupFile file, CancellationToken cancellationToken)
    {
        var content = new byte[DocumentBytesMax];
        using var target = new MemoryStream(content);
        try
        {
            await place.DownloadAsync(file.Name, target, cancellationToken);
        }
        catch (NotSupportedException)
        {
            throw new CommandException(ExitCode.Error, $"{Address}/{file.Name} cannot be used: it is too large.");
        }

        return content[..(int)target.Position];
    }
}
