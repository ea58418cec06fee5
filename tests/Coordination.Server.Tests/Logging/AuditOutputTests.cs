using System.IO.Compression;
using Coordination.Server.Logging;

namespace Coordination.Server.Tests.Logging;

public sealed class AuditOutputTests
{
    [Fact]
    public void Renamed_and_compressed_files_are_read_before_the_current_one()
    {
        var folder = Directory.CreateTempSubdirectory("audit-output-");
        var path = Path.Combine(folder.FullName, "audit.log");
        using (var output = AuditOutput.Open(["stderr", path])!)
        {
            File.WriteAllText(path + "ger", "of another program\n");
            using (var old = new GZipStream(File.Create(path + ".2.gz"), CompressionLevel.Fastest))
            {
                old.Write("first\n"u8);
            }

            File.SetLastWriteTimeUtc(path + ".2.gz", new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc));
            File.WriteAllText(path + ".1", "second\nthird\n");
            File.SetLastWriteTimeUtc(path + ".1", new DateTime(2026, 1, 2, 0, 0, 0, DateTimeKind.Utc));
            File.AppendAllText(path, "fourth\n");

            Assert.True(output.IsReadable);
            Assert.Equal(["first", "second", "third", "fourth"], output.ReadLines());
        }

        folder.Delete(recursive: true);
    }

    /// <summary>A group is chosen on purpose, for example by logrotate. The folder is that of the operator.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public void Other_users_cannot_read_new_and_existing_files()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var folder = Directory.CreateTempSubdirectory("audit-output-");
        folder.UnixFileMode |= UnixFileMode.OtherRead;
        var added = Path.Combine(folder.FullName, "new.log");
        var existing = Path.Combine(folder.FullName, "old.log");
        File.WriteAllText(existing, "{}\n");
        File.SetUnixFileMode(existing, Owner | UnixFileMode.GroupRead | UnixFileMode.OtherRead);

        AuditOutput.Open([added, existing])!.Dispose();

        Assert.Equal((Owner, Owner | UnixFileMode.GroupRead), (File.GetUnixFileMode(added), File.GetUnixFileMode(existing)));
        folder.Refresh();
        Assert.True(folder.UnixFileMode.HasFlag(UnixFileMode.OtherRead));
        folder.Delete(recursive: true);
    }

    [Fact]
    public void Without_a_file_there_is_nothing_to_read()
    {
        using var output = AuditOutput.Open(["default"])!;

        Assert.False(output.IsReadable);
        Assert.Null(AuditOutput.Open([]));
    }

    [Fact]
    public void A_file_that_cannot_be_opened_is_named_with_its_setting()
    {
        var refusal = Assert.Throws<NodeStartException>(() => AuditOutput.Open(["/none/such"]));

        Assert.EndsWith("Correct --audit-log.", refusal.Message, StringComparison.Ordinal);
    }
}
