using Coordination.Ctl.Backups.Files;

namespace Coordination.Ctl.Tests.Backups.Files;

public sealed class ChangeFileTests : IDisposable
{
    /// <summary>Another implementation has written the file, by the description in docs/operations/backups.md.</summary>
    private static readonly byte[] Documented = Convert.FromBase64String(
        "H4sIAAAAAAACA3P29w9ycfYwZBRnYGAwMjAyMzA0NgwxNDIAAj0gjtJLSWJiAcpx2AiwM7MDGUKsXIyJEqxwdhKQzQlSwAiRYWMAAQDxDBlWWAAAAA==");

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Documented_format_is_read()
    {
        File.WriteAllBytes(_path, Documented);
        List<string> read = [];

        var previous = ChangeFile.Read(
            _path,
            lease => read.Add($"lease {lease.ID} for {lease.TTL}"),
            changes => read.Add(string.Join(", ", changes.Select(static change => $"{change.Type} {change.Kv.Key.ToStringUtf8()}"))));

        Assert.Equal("20260131T120000.000Z.db", previous.Name);
        Assert.Equal(["lease 7 for 60", "Put a, Put b", "Delete a"], read);
    }

    [Fact]
    public void Shortened_file_and_wrong_checksum_are_refused()
    {
        // The last 8 bytes are gzip's checksum and length.
        var shortened = Enumerable.Range(0, Documented.Length - 10).Select(static length => Documented[..length]);
        Assert.All(shortened.Append([.. Documented[..^8], (byte)~Documented[^8], .. Documented[^7..]]), content =>
        {
            File.WriteAllBytes(_path, content);
            Assert.Throws<InvalidDataException>(() => ChangeFile.Read(_path));
        });
    }
}
