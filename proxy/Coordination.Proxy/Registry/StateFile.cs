using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// The file with the last known state of the registries. The first line has the format and the SHA-256 of the rest, which is JSON. A new
/// file is synced to disk and then renamed over the old one, so there is never an incomplete file. One caller at a time.
/// </summary>
internal sealed class StateFile(string path)
{
    /// <summary>Increase the number when older versions of the proxy cannot read the format.</summary>
    private const string Format = "coordination-proxy-state 1 ";

    public string Path => path;

    /// <summary>Replaces the file.</summary>
    /// <exception cref="IOException">The file cannot be written; the previous one still exists.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Write(RegistrySnapshot snapshot)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(StoredState.Of(snapshot), StateJson.Default.StoredState);
        Replace(path, file =>
        {
            file.Write(Encoding.ASCII.GetBytes($"{Format}{Convert.ToHexStringLower(SHA256.HashData(body))}\n"));
            file.Write(body);
        });
    }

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
    public RegistrySnapshot? Find()
    {
        if (!File.Exists(path))
        {
            return null;
        }

        var bytes = File.ReadAllBytes(path).AsSpan();
        var end = bytes.IndexOf((byte)'\n');
        var header = end < 0 ? string.Empty : Encoding.ASCII.GetString(bytes[..end]);
        if (!header.StartsWith(Format, StringComparison.Ordinal))
        {
            throw new InvalidDataException("it is not a state file of this version.");
        }

        var body = bytes[(end + 1)..];
        if (header[Format.Length..] != Convert.ToHexStringLower(SHA256.HashData(body)))
        {
            throw new InvalidDataException("it is damaged: the checksum does not match.");
        }

        try
        {
            return JsonSerializer.Deserialize(body, StateJson.Default.StoredState)?.ToSnapshot()
                ?? throw new InvalidDataException("it is empty.");
        }
        catch (JsonException unreadable)
        {
            throw new InvalidDataException(unreadable.Message, unreadable);
        }
    }
}
