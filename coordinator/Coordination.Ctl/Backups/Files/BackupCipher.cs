using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Coordination.Certificates;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups.Files;

/// <summary>
/// Encrypts files with AES-256-GCM in chunks (the STREAM construction of Hoang, Reyhanitabar, Rogaway and Vizár, 2015). Each file has its
/// own key, which depends on its name. Chunks that were changed, reordered or cut off are detected. docs/operations/backups.md has the
/// format.
/// </summary>
internal sealed class BackupCipher(byte[] key)
{
    public const string WrongKey = "it was encrypted with another key than that in --encryption-key-file";

    public const int ChunkBytes = 64 * 1024;

    private const int KeyBytes = 32;
    private const int KeyFileBytesMax = 1024;
    private const int SaltBytes = 32;
    private const int CheckBytes = 8;
    private const int TagBytes = 16;
    private const int NonceBytes = 12;

    private static ReadOnlySpan<byte> Magic => "COORDEN1"u8;

    private static int HeaderBytes => Magic.Length + SaltBytes + CheckBytes;

    /// <exception cref="CommandException">The file does not have a key.</exception>
    public static BackupCipher Load(string path)
    {
        const string Advice = "create one with 'openssl rand -hex 32'";
        if (!File.Exists(path))
        {
            throw CommandException.BadArguments($"the key file '{path}' does not exist; {Advice}");
        }

        using var file = File.OpenRead(path);
        var content = new byte[KeyFileBytesMax];
        var text = KeyTextReader.Decode(content.AsSpan(0, file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false))).Trim();
        return text.Length == 2 * KeyBytes && text.All(char.IsAsciiHexDigit)
            ? new BackupCipher(Convert.FromHexString(text))
            : throw CommandException.BadArguments($"the key file '{path}' must have 64 hexadecimal digits; {Advice}");
    }

    /// <summary>Encrypts a file in place. It begins at the end, because each chunk moves towards it.</summary>
    public void Encrypt(Stream file, string name)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        using var aes = Open(salt, name);
        var buffer = new byte[ChunkBytes + TagBytes];
        var length = file.Length;
        for (var number = length / ChunkBytes; number >= 0; number--)
        {
            var count = (int)Math.Min(ChunkBytes, length - (number * ChunkBytes));
            file.Position = number * ChunkBytes;
            file.ReadExactly(buffer, 0, count);
            aes.Encrypt(NonceOf(number, count), buffer.AsSpan(0, count), buffer.AsSpan(0, count), buffer.AsSpan(count, TagBytes));
            file.Position = HeaderBytes + (number * buffer.Length);
            file.Write(buffer, 0, count + TagBytes);
        }

        file.Position = 0;
        file.Write([.. Magic, .. salt, .. DeriveCheck(salt)]);
    }

    /// <summary>Decrypts a file in place.</summary>
    /// <exception cref="InvalidDataException">The key is wrong, or the file is damaged. Its content is then unusable.</exception>
    public void Decrypt(Stream file, string name)
    {
        file.Position = 0;
        using var aes = Open(ReadSalt(file), name);
        var buffer = new byte[ChunkBytes + TagBytes];
        for ((var number, var count) = (0L, ChunkBytes); count == ChunkBytes; number++)
        {
            file.Position = HeaderBytes + (number * buffer.Length);
            count = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) - TagBytes;
            if (count < 0)
            {
                throw new InvalidDataException("its end is missing");
            }

            try
            {
                aes.Decrypt(NonceOf(number, count), buffer.AsSpan(0, count), buffer.AsSpan(count, TagBytes), buffer.AsSpan(0, count));
            }
            catch (AuthenticationTagMismatchException mismatch)
            {
                throw new InvalidDataException("it was changed or renamed", mismatch);
            }

            file.Position = number * ChunkBytes;
            file.Write(buffer, 0, count);
        }

        file.SetLength(file.Position);
    }

    /// <summary>Returns the nonce of a chunk. Only the last chunk is shorter, and can be empty.</summary>
    private static byte[] NonceOf(long number, int count)
    {
        var nonce = new byte[NonceBytes];
        BinaryPrimitives.WriteInt64BigEndian(nonce, number);
        nonce[^1] = count < ChunkBytes ? (byte)1 : (byte)0;
        return nonce;
    }

    private byte[] ReadSalt(Stream source)
    {
        var header = new byte[HeaderBytes];
        if (source.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length || !header.AsSpan().StartsWith(Magic))
        {
            throw new InvalidDataException("it does not begin like an encrypted backup");
        }

        var salt = header[Magic.Length..^CheckBytes];
        return header.AsSpan().EndsWith(DeriveCheck(salt))
            ? salt
            : throw new InvalidDataException(WrongKey);
    }

    /// <summary>Returns the bytes that distinguish a wrong key from a damaged chunk.</summary>
    private byte[] DeriveCheck(byte[] salt) => HKDF.DeriveKey(HashAlgorithmName.SHA256, key, CheckBytes, salt, "check"u8.ToArray());

    private AesGcm Open(byte[] salt, string name) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, key, KeyBytes, salt, Encoding.UTF8.GetBytes($"file {name}")), TagBytes);
}
