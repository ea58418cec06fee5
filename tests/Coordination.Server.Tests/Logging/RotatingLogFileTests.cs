using System.IO.Compression;
using System.Text;
using Coordination.Server.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Logging;

public sealed class RotatingLogFileTests : IDisposable
{
    private const string First = "node-2026-01-02T03-05-05.000.log";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("rotating-log-");
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));

    private IEnumerable<string> Names => _folder.GetFiles().Select(static file => file.Name).Order(StringComparer.Ordinal);

    [Fact]
    public void File_is_replaced_before_a_line_exceeds_the_limit()
    {
        Write(new LogRotationOptions { BytesMax = 10 }, "12345678\n", "next\n", "more\n");

        Assert.Equal([First, "node.log"], Names);
        Assert.Equal("12345678\n", File.ReadAllText(Path.Combine(_folder.FullName, First)));
        Assert.Equal("next\nmore\n", File.ReadAllText(Path.Combine(_folder.FullName, "node.log")));
    }

    [Fact]
    public void Only_the_newest_old_files_are_kept_and_files_of_others_stay()
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "node-audit.log"), "other");

        Write(new LogRotationOptions { BytesMax = 2, FilesMax = 2 }, "a\n", "b\n", "c\n", "d\n");

        Assert.Equal(["node-2026-01-02T03-06-05.000.log", "node-2026-01-02T03-07-05.000.log", "node-audit.log", "node.log"], Names);
    }

    [Fact]
    public void Old_files_are_compressed()
    {
        Write(new LogRotationOptions { BytesMax = 2, Compresses = true }, "a\n", "b\n");

        Assert.Equal([First + ".gz", "node.log"], Names);
        using var file = File.OpenRead(Path.Combine(_folder.FullName, First + ".gz"));
        using var content = new StreamReader(new GZipStream(file, CompressionMode.Decompress));
        Assert.Equal("a\n", content.ReadToEnd());
    }

    [Fact]
    [Trait("Tier", "System")]
    public void New_and_compressed_files_have_the_permissions_of_the_first_one()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode Chosen = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        var path = Path.Combine(_folder.FullName, "node.log");
        File.WriteAllText(path, string.Empty);
        File.SetUnixFileMode(path, Chosen);

        Write(new LogRotationOptions { BytesMax = 2, Compresses = true }, "a\n", "b\n");

        Assert.Equal([Chosen, Chosen], _folder.GetFiles().Select(static file => file.UnixFileMode));
    }

    [Fact]
    public void Lines_are_written_after_the_file_could_not_be_replaced()
    {
        var path = Path.Combine(_folder.FullName, "node.log");
        using var file = new RotatingLogFile(path, new LogRotationOptions { BytesMax = 2 }, _time);
        file.Write("a\n"u8);
        File.Delete(path);

        file.Write("b\n"u8);
        Assert.Equal("b\n", File.ReadAllText(path));
        file.Write("c\n"u8);

        Assert.Equal("c\n", File.ReadAllText(path));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private void Write(LogRotationOptions options, params string[] lines)
    {
        using var file = new RotatingLogFile(Path.Combine(_folder.FullName, "node.log"), options, _time);
        foreach (var line in lines)
        {
            file.Write(Encoding.UTF8.GetBytes(line));
            _time.Advance(TimeSpan.FromMinutes(1));
        }
    }
}
