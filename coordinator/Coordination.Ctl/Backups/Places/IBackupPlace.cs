namespace Coordination.Ctl.Backups.Places;

/// <summary>Stores files by name, without folders. Failures are an <see cref="IOException"/> that says what to check.</summary>
internal interface IBackupPlace : IDisposable
{
    /// <summary>Gets the address for people. It has no secrets.</summary>
    string Address { get; }

    /// <summary>Returns the names of all files, in any order.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Stores a local file durably. It appears complete, or not at all.</summary>
    Task UploadAsync(string path, string name, CancellationToken cancellationToken);

    /// <summary>Writes a stored file to a stream.</summary>
    Task DownloadAsync(string name, Stream target, CancellationToken cancellationToken);

    /// <summary>Deletes a file, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}
