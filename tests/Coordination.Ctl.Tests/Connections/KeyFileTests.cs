using System.Text;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Tests.Connections;

/// <summary>Keys and passwords in the files that Windows writes.</summary>
public sealed class KeyFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("key-files-");

    public static TheoryData<string, bool> Encodings { get; } = new()
    {
        { "utf-8", true }, { "utf-16", true }, { "utf-16", false }, { "utf-16BE", true }, { "utf-16BE", false }, { "utf-32", true },
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Encodings))]
    public void Key_of_backups_is_the_same_in_each_encoding(string encoding, bool hasMark)
    {
        var key = string.Concat(Enumerable.Repeat("0123abcd", 8));
        using var file = new MemoryStream();
        file.Write("content"u8);
        new BackupCipher(Convert.FromHexString(key)).Encrypt(file, "name");

        BackupCipher.Load(Write(encoding, hasMark, $"{key}\r\n")).Decrypt(file, "name");

        Assert.Equal("content"u8, file.ToArray());
    }

    [Theory, MemberData(nameof(Encodings))]
    public void Certificate_and_key_are_read_from_concatenated_files(string encoding, bool hasMark)
    {
        using var authority = new TestCertificateAuthority();
        var own = authority.IssueServer();
        var both = Write(encoding, hasMark, $"{File.ReadAllText(own.CertificateFile)}\n", File.ReadAllText(own.KeyFile));

        Assert.NotNull(ConnectionSettings.ReadTls(authorities: "", both, both, skipsVerification: false));
    }

    [Fact]
    public async Task Passwords_are_read_from_a_file_on_standard_input()
    {
        await using var site = await Backups.BackupSite.Start();
        await site.EnableUsers();
        var endpoints = $"--endpoints={site.Cluster.Url}";

        await Run(
            Write("utf-16", hasMark: true, "new päss\r\nsecret\r\n"), "--user=root", "user", "passwd", "root", "--interactive=false");
        await Run(Write("utf-8", hasMark: true, "new päss\r\n"), "--user=root", "get", "a");

        Task Run(string input, params string[] arguments) => ProgramRun.Expect(
            "sh",
            ["-c", "exec \"$@\" < \"$0\"", input, CtlProgram.Path, endpoints, .. CtlProgram.Patience, .. arguments],
            TimeSpan.FromSeconds(60), Cancelled);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string Write(string name, bool hasMark, params string[] texts)
    {
        var encoding = Encoding.GetEncoding(name);
        var path = Path.Combine(_folder.FullName, Path.GetRandomFileName());
        File.WriteAllBytes(path, [.. texts.SelectMany(text => encoding.GetBytes(hasMark ? $"\uFEFF{text}" : text))]);
        return path;
    }
}
