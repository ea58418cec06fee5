using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Contexts;
using Coordination.Programs;

namespace Coordination.Ctl.Tests.Contexts;

public sealed class ContextTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "a:1,b:1 ca root.pem root secret")]
    [InlineData("--endpoints=https://b:1", "https://b:1 ca root.pem root secret")]
    [InlineData("--endpoints=b:1,other:1", "b:1,other:1    ")]
    [InlineData("--endpoints=http://b:1", "http://b:1    ")]
    [InlineData("--discovery-srv=other.test", "127.0.0.1:2379    ")]
    [InlineData("--endpoints=other:1 --context=prod", "other:1 ca root.pem root secret")]
    [InlineData("--endpoints=https://shop:x@a:1", "https://shop:x@a:1 ca root.pem  ")]
    [InlineData("--endpoints=https://a:1#ca=x", "https://a:1#ca=x ca root.pem  ")]
    [InlineData("--user=shop", "a:1,b:1 ca root.pem shop ")]
    [InlineData("--cert=shop.pem --cacert=new", "a:1,b:1 new shop.pem  ")]
    [InlineData("--context=", "127.0.0.1:2379    ")]
    public void Flags_win_and_the_current_context_is_not_used_for_another_cluster(string line, string expected)
    {
        string[] flags = ["endpoints", "cacert", "cert", "user", "password"];
        var saved = flags.Zip("a:1,b:1 ca root.pem root secret".Split(' ')).ToDictionary();
        var given = ArgumentParser.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), GlobalFlags.All);

        var applied = ContextSettings.Apply(given, new ContextFile("prod", new() { ["prod"] = saved }));

        Assert.Equal(expected, string.Join(' ', flags.Select(applied.Text)));
    }

    [Theory]
    [InlineData("--debug", "")]
    [InlineData("--context=prod", "root")]
    public void An_empty_variable_for_the_endpoints_does_not_select_the_current_context(string flag, string user)
    {
        var given = GlobalFlags.AddVariables(
            ArgumentParser.Parse([flag], GlobalFlags.All), new Dictionary<string, string> { ["ETCDCTL_ENDPOINTS"] = "" }, Assert.Fail);

        var applied = ContextSettings.Apply(given, new ContextFile("prod", new() { ["prod"] = new() { ["user"] = "root" } }));

        Assert.Equal(user, applied.Text("user"));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_context_replaces_the_flags_in_any_folder_and_only_its_owner_can_read_it()
    {
        using var authority = new TestCertificateAuthority();
        var client = authority.IssueClient("root");
        await using var server = new ServerCluster(ServerCommand.Coordinator, size: 1, authority, client);
        await server.StartAll(Token);
        var file = Path.Combine(authority.Folder, "settings", "contexts.json");
        string[] flags =
        [
            $"--endpoints={server.Url.Replace("://", "://root:secret@", StringComparison.Ordinal)}", .. CtlProgram.Patience,
            $"--cacert={Path.GetFileName(authority.CertificateFile)}", $"--cert={client.CertificateFile}", $"--key={client.KeyFile}",
        ];

        await RunAsync(["context", "add", "prod", .. flags], authority.Folder);

        Assert.Equal("OK\n", (await RunAsync(["put", "a", "1"])).Output);
        Assert.Equal($"prod\tyes\t{server.Url}\troot\t{client.CertificateFile}\n", (await RunAsync(["context", "list"])).Output);
        Assert.Contains("no context 'other'", (await RunAsync(["get", "a"], variable: "other")).Errors, StringComparison.Ordinal);
        await RunAsync(["context", "use", "--none"]);
        Assert.Null(ContextFile.Read(file).Current);
        await RunAsync(["context", "use", "prod"]);
        Assert.Equal("prod", ContextFile.Read(file).Current);
        await RunAsync(["context", "remove", "prod"]);
        Assert.Equal((null, 0), (ContextFile.Read(file).Current, ContextFile.Read(file).Contexts.Count));

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        await File.WriteAllTextAsync(file, """{"contexts":{"prod":null}}""", Token);
        Assert.Contains("cannot be read", Assert.Throws<IOException>(() => ContextFile.Read(file)).Message, StringComparison.Ordinal);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Contains("chmod 600", Assert.Throws<IOException>(() => ContextFile.Read(file)).Message, StringComparison.Ordinal);

        Task<ProgramRun> RunAsync(string[] arguments, string? folder = null, string variable = "") => ProgramRun.Of(
            "env", [$"COORDCTL_CONTEXTS={file}", $"ETCDCTL_CONTEXT={variable}", CtlProgram.Path, .. arguments], TimeSpan.FromMinutes(1),
            Token, folder);
    }
}
