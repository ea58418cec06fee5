using System.Security.Cryptography;
using System.Text;

namespace Coordination.Certificates;

/// <summary>
/// Encrypts secrets for the store with AES-256-GCM. The first key of a key file encrypts, and all of them decrypt, so that keys can be
/// changed without an outage. docs/operations/certificates.md has the formats. Immutable.
/// </summary>
internal sealed class SecretKeys
{
    /// <summary>The beginning of an encrypted value. The id of its key, a colon and hexadecimal digits follow.</summary>
    public const string Prefix = "encrypted:v1:";

    /// <summary>The purpose of the values that users encrypt for configuration documents.</summary>
    public const string Configuration = "configuration";

    private const int KeyBytes = 32;
    private const int IdBytes = 4;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly string _file;
    private readonly (string Id, byte[] Key)[] _keys;

    private SecretKeys(string file, IEnumerable<byte[]> keys)
    {
        _file = file;
        _keys = [.. keys.Select(static key => (ToHex(Derive(key, "id"u8, IdBytes)), Derive(key, "encryption"u8, KeyBytes)))];
    }

    /// <summary>Gets the id of the key that encrypts.</summary>
    public string CurrentId => _keys[0].Id;

    /// <summary>Reads a file with one key on each line. Empty lines and text after <c>#</c> are ignored.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    /// <exception cref="CryptographicException">The file has no key, or a line that is not a key.</exception>
    public static SecretKeys Read(string file)
    {
        const string Advice = "Create a key with 'openssl rand -hex 32'.";
        string[] lines = [.. KeyTextReader.ReadFile(file).Split('\n').Select(static line => line.Split('#')[0].Trim())];
        var invalid = Array.FindIndex(lines, static line => line.Length is not (0 or 2 * KeyBytes) || !line.All(char.IsAsciiHexDigit));
        if (invalid >= 0)
        {
            throw new CryptographicException($"Line {invalid + 1} of {file} does not have 64 hexadecimal digits. {Advice}");
        }

        byte[][] keys = [.. lines.Where(static line => line.Length > 0).Select(Convert.FromHexString)];
        return keys.Length > 0 ? new SecretKeys(file, keys) : throw new CryptographicException($"{file} contains no key. {Advice}");
    }

    /// <summary>Returns whether a value claims to be encrypted.</summary>
    public static bool IsEncrypted(string? value) => value is not null && value.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns the id of the key of an encrypted value; null if the value has another format.</summary>
    public static string? FindKeyId(string? value) =>
        IsEncrypted(value) && value![Prefix.Length..].Split(':') is [{ Length: 2 * IdBytes } id, _] && id.All(char.IsAsciiHexDigit)
            ? id
            : null;

    /// <summary>Encrypts a text with the first key.</summary>
    /// <param name="text">The secret.</param>
    /// <param name="purpose">Decryption needs the same purpose, so a value that is copied to another place is useless there.</param>
    public string Encrypt(string text, string purpose)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        var all = new byte[NonceBytes + plain.Length + TagBytes].AsSpan();
        RandomNumberGenerator.Fill(all[..NonceBytes]);
        using var aes = new AesGcm(_keys[0].Key, TagBytes);
        aes.Encrypt(all[..NonceBytes], plain, all[NonceBytes..^TagBytes], all[^TagBytes..], Encoding.UTF8.GetBytes(purpose));
        return $"{Prefix}{CurrentId}:{ToHex(all)}";
    }

    /// <summary>Decrypts a value.</summary>
    /// <exception cref="CryptographicException">The file does not have the key of the value, or the value is damaged.</exception>
    public string Decrypt(string value, string purpose)
    {
        const string Damaged = "The encrypted value is incomplete or was changed.";
        var id = FindKeyId(value) ?? throw new CryptographicException(Damaged);
        var key = Array.Find(_keys, known => known.Id == id).Key
            ?? throw new CryptographicException($"The value is encrypted with the key {id}, which is not in {_file}.");
        try
        {
            var all = Convert.FromHexString(value.AsSpan(value.LastIndexOf(':') + 1)).AsSpan();
            var plain = all.Length >= NonceBytes + TagBytes ? new byte[all.Length - NonceBytes - TagBytes] : throw new FormatException();
            using var aes = new AesGcm(key, TagBytes);
            aes.Decrypt(all[..NonceBytes], all[NonceBytes..^TagBytes], all[^TagBytes..], plain, Encoding.UTF8.GetBytes(purpose));
            return Encoding.UTF8.GetString(plain);
        }
        catch (Exception invalid) when (invalid is FormatException or CryptographicException)
        {
            throw new CryptographicException(Damaged, invalid);
        }
    }

    /// <summary>Decrypts a value; returns null if it is null or cannot be decrypted.</summary>
    public string? Find(string? value, string purpose)
    {
        try
        {
            return value is null ? null : Decrypt(value, purpose);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static byte[] Derive(byte[] key, ReadOnlySpan<byte> use, int length) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key, length, salt: "coordination secrets"u8.ToArray(), info: use.ToArray());

    private static string ToHex(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes).ToLowerInvariant();
}
