using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Coordination.Recipes;

/// <summary>The state files of proxies and applications. The first line has the format and the SHA-256 of the JSON that follows.</summary>
internal static class StateFileFormat
{
    public static void Write<T>(Stream file, string format, T state, JsonTypeInfo<T> type)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(state, type);
        file.Write(Encoding.ASCII.GetBytes($"{format}{HashOf(body)}\n"));
        file.Write(body);
    }

    /// <exception cref="InvalidDataException">The file is damaged or has another format.</exception>
    public static T Read<T>(ReadOnlySpan<byte> file, string format, JsonTypeInfo<T> type)
    {
        var end = file.IndexOf((byte)'\n');
        var header = end < 0 ? string.Empty : Encoding.ASCII.GetString(file[..end]);
        if (!header.StartsWith(format, StringComparison.Ordinal))
        {
            throw new InvalidDataException("it is not a state file of this version.");
        }

        var body = file[(end + 1)..];
        if (header[format.Length..] != HashOf(body))
        {
            throw new InvalidDataException("it is damaged: the checksum does not match.");
        }

        try
        {
            return JsonSerializer.Deserialize(body, type) ?? throw new InvalidDataException("it is empty.");
        }
        catch (JsonException unreadable)
        {
            throw new InvalidDataException(unreadable.Message, unreadable);
        }
    }

    private static string HashOf(ReadOnlySpan<byte> body) => string.Concat(SHA256.HashData(body).Select(static one => $"{one:x2}"));
}
