using System.Diagnostics;

namespace Coordination.Ctl.Tests.Connections;

/// <summary>Runs commands with a server that has TLS, and copies its keys to one that has not.</summary>
public sealed class SecuredServerTests : IAsyncLifetime
{
    private readonly TestCertificateAuthority _authority = new();
    private readonly ServerCluster _server;

    public SecuredServerTests() => _server = new ServerCluster(ServerCommand.Coordinator, size: 1, _authority);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Authority => $"--cacert={_authority.CertificateFile}";

    public async ValueTask InitializeAsync()
    {
        _server.Start(0);
        await _server.Serves(0, Cancelled);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _authority.Dispose();
    }

    [Fact]
    public async Task Users_sign_in_and_the_reason_of_a_failed_connection_is_shown()
    {
        string[] setup = ["user add root:secret", "user grant-role root root", "auth enable", "put k v --user=root:secret"];
        foreach (var command in setup)
        {
            await CtlProgram.Run(_server.Urls[0], [Authority, .. command.Split(' ')]);
        }

        Assert.Equal("k\nv\n", await CtlProgram.Run(_server.Urls[0], Authority, "get", "k", "--user=root:secret"));

        // Both try to connect until the timeout, which has to leave a busy machine time for one attempt.
        var url = _server.Urls[0].Replace("https", "http", StringComparison.Ordinal);
        var withoutAuthority = CtlProgram.Try(CtlProgram.Path, _server.Urls[0], ["get", "k", "--command-timeout=12s"]);
        var plain = await CtlProgram.Try(CtlProgram.Path, url, ["get", "k", "--command-timeout=12s"]);
        var untrusted = await withoutAuthority;

        Assert.Equal((1, 1), (untrusted.ExitCode, plain.ExitCode));
        Assert.Contains("certificate", untrusted.Errors, StringComparison.Ordinal);
        Assert.Contains("https instead of http", plain.Errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Check_datascale_measures_the_memory_and_removes_its_keys()
    {
        var output = await CtlProgram.Run(_server.Urls[0], Authority, "check", "datascale", "--auto-compact", "--auto-defrag");

        Assert.Contains("PASS: Approximate system memory used : ", output, StringComparison.Ordinal);
        Assert.Equal("", await CtlProgram.Run(_server.Urls[0], Authority, "get", "", "--prefix"));
    }

    [Fact]
    public async Task Make_mirror_copies_keys_and_follows_changes()
    {
        await using var mirror = new ServerCluster(ServerCommand.Coordinator, size: 1);
        mirror.Start(0);
        await mirror.Serves(0, Cancelled);
        await CtlProgram.Run(_server.Urls[0], Authority, "put", "from/a", "1");
        await CtlProgram.Run(_server.Urls[0], Authority, "put", "other", "1");
        var destination = mirror.Urls[0].Replace("http://", "", StringComparison.Ordinal);
        using var mirroring = Process.Start(
            CtlProgram.Path,
            [
                $"--endpoints={_server.Urls[0]}", .. CtlProgram.Patience, Authority,
                "make-mirror", "--prefix=from/", "--dest-prefix=to/", destination,
            ]);
        try
        {
            await Holds("to/a\n1\n");
            await CtlProgram.Run(_server.Urls[0], Authority, "put", "from/b", "2");
            await CtlProgram.Run(_server.Urls[0], Authority, "del", "from/a");
            await Holds("to/b\n2\n");
        }
        finally
        {
            mirroring.Kill();
        }

        async Task Holds(string keys)
        {
            while (await CtlProgram.Run(mirror.Urls[0], "get", "", "--prefix") != keys)
            {
                Assert.False(mirroring.HasExited, "make-mirror has ended.");
            }
        }
    }
}
