namespace Coordination.Proxy;

/// <summary>
/// The file with the last known state of the registries, in the <see cref="StateFileFormat"/>. A new file is synced to disk and then
/// renamed over the old one, so there is never an incomplete file. One caller at a time.
/// </summary>
internal sealed class StateFile(string path)
{
    /// <summary>Increase the number when older versions of the proxy cannot read the format.</summary>
    private const string Format = "coordination-proxy-state 1 ";

    public string Path => path;

    /// <summary>Replaces the file.</summary>
    /// <exception cref="IOException">The file cannot be written; the previous one still exists.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Write(RegistrySnapshot snapshot) =>
        Replace(path, file => StateFileFormat.Write(file, Format, StoredState.Of(snapshot), StateJson.Default.StoredState));

    /// <summary>Replaces any file atomically, with the same exceptions as <see cref="Write"/>.</summary>
    public static void Replace(string path, Action<Stream> write)
    {
        var temporary = $"{path}.new";
        try
        {
            using (var file = PrivateFile.Create(temporary))
            {
                write(file);
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: true);
        }
        catch
        {
            // The disk may be full.
            File.Delete(temporary);
            throw;
        }
    }

    /// <summary>Returns the content, or null without a file.</summary>
    /// <exception cref="InvalidDataException">The file is damaged or has another format.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public RegistrySnapshot? Find() =>
        File.Exists(path) ? StateFileFormat.Read(File.ReadAllBytes(path), Format, StateJson.Default.StoredState).ToSnapshot() : null;
}
