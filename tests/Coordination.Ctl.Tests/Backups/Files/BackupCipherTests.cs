using Coordination.Ctl.Backups.Files;

namespace Coordination.Ctl.Tests.Backups.Files;

public sealed class BackupCipherTests
{
    private const int Chunk = BackupCipher.ChunkBytes;
    private const int HeaderBytes = 48;
    private const int TagBytes = 16;

    private static readonly BackupCipher Cipher = new([.. Enumerable.Range(0, 32).Select(static number => (byte)number)]);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(Chunk - 1)]
    [InlineData(Chunk)]
    [InlineData((2 * Chunk) + 1)]
    public void Content_is_decrypted(int length)
    {
        var content = new byte[length];
        new Random(length).NextBytes(content);

        Assert.Equal(content, Decrypt(Encrypt(content)));
        Assert.NotEqual(Encrypt(content), Encrypt(content));
    }

    /// <summary>Another implementation has encrypted the file, by the description in docs/operations/backups.md.</summary>
    [Fact]
    public void Documented_format_is_read() => Assert.Equal("hello"u8.ToArray(), Decrypt(Convert.FromBase64String(
        "Q09PUkRFTjEJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCbRnuSmq4fMmq4fA7ZLYd9fqP2RWIQTTk4cEC/DQ")));

    [Fact]
    public void Changed_shortened_and_reordered_files_are_refused()
    {
        var file = Encrypt(new byte[(2 * Chunk) + 10]);
        const int Second = HeaderBytes + Chunk + TagBytes;
        const int Third = Second + Chunk + TagBytes;
        byte[][] damaged =
        [
            [], file[..HeaderBytes], file[..Second], file[..Third], file[..^1], [.. file, 0],
            [.. file[..HeaderBytes], .. file[Second..Third], .. file[HeaderBytes..Second], .. file[Third..]],
            [.. file[..Second], .. file[Third..]],
            .. new[] { 0, 10, 45, Second, file.Length - 1 }.Select(at => (byte[])[.. file[..at], (byte)~file[at], .. file[(at + 1)..]]),
        ];

        Assert.All(damaged, static content => Assert.Throws<InvalidDataException>(() => Decrypt(content)));
        Assert.Throws<InvalidDataException>(() => Decrypt(file, name: "other"));
    }

    private static byte[] Encrypt(byte[] content) => Change(content, static file => Cipher.Encrypt(file, "name"));

    private static byte[] Decrypt(byte[] content, string name = "name") => Change(content, file => Cipher.Decrypt(file, name));

    private static byte[] Change(byte[] content, Action<Stream> change)
    {
        using var file = new MemoryStream();
        file.Write(content);
        change(file);
        return file.ToArray();
    }
}
