using System.Text.Json;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Files;

/// <summary>The files of the backups in a place. Encrypts and decrypts them if it has a key.</summary>
internal sealed class BackupArchive(IBackupPlace place, BackupCipher? cipher) : IDisposable
{
    private const int DescriptionBytesMax = 64 * 1024;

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

    public async Task WriteDescriptionAsync(BackupDescription backup, ScratchFolder scratch, CancellationToken cancellationToken)
    {
        var path = scratch.NewPath();
        var json = JsonSerializer.Serialize(backup, BackupJson.Default.BackupDescription);
        await File.WriteAllTextAsync(path, $"{json}\n", cancellationToken);
        await UploadAsync(path, BackupFile.Description(backup.Time), cancellationToken);
    }

    /// <exception cref="CommandException">The file is damaged.</exception>
    public async Task<BackupDescription> ReadDescriptionAsync(BackupFile file, CancellationToken cancellationToken)
    {
        var content = new byte[DescriptionBytesMax];
        using var target = new MemoryStream(content);
        try
        {
            await place.DownloadAsync(file.Name, target, cancellationToken);
        }
        catch (NotSupportedException)
        {
            throw new CommandException(ExitCode.Error, $"{Address}/{file.Name} cannot be used: it is too large for a description.");
        }

        var backup = Explain(file, () =>
            JsonSerializer.Deserialize(content.AsSpan(0, (int)target.Position), BackupJson.Default.BackupDescription)
            ?? throw new InvalidDataException("it is empty"));
        return backup with { Place = Address };
    }

    public Task DeleteAsync(BackupFile file, CancellationToken cancellationToken) => place.DeleteAsync(file.Name, cancellationToken);

    public void Dispose() => place.Dispose();

    private static FileStream OpenLocal(string path) => new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
}
