namespace Coordination.Examples.Tests;

/// <summary>Runs the examples as a user over TLS, with the settings that their README names.</summary>
/// <remarks>It runs alone: the shows start so many processes that a first request with TLS would miss its default timeout.</remarks>
[Trait("Tier", "Long")]
[Collection(nameof(SecuredServerTests))]
[CollectionDefinition(nameof(SecuredServerTests), DisableParallelization = true)]
public sealed class SecuredServerTests : IAsyncLifetime
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(30);

    private static readonly string[] Examples = ["ServiceDiscovery", "FencedLock", "WorkQueue", "LiveConfiguration", "LeaderElection"];

    private readonly TestCertificateAuthority _authority = new();
    private readonly ServerCluster _server;

    /// <summary>Signing in takes long on a busy machine with the default cost.</summary>
    public SecuredServerTests() => _server = new ServerCluster(
        ServerCommand.Coordinator with { Runner = ["env", "ETCD_BCRYPT_COST=4"] }, size: 1, _authority);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server.Start(0);
        await _server.Serves(0, Cancelled);
        var etcdctl = await DebianPackage.Require("etcd-client", command: "etcdctl", Cancelled);
        foreach (var command in new[]
                 {
                     "role add examples", "role grant-permission examples readwrite --prefix=true examples/", "user add alice:secret",
                     "user grant-role alice examples", "user add root:root-secret", "user grant-role root root", "auth enable",
                 })
        {
            await ProgramRun.Expect(
                etcdctl, [$"--endpoints={_server.Urls[0]}", $"--cacert={_authority.CertificateFile}", .. command.Split(' ')], CommandMax,
                Cancelled);
        }
    }

    [Fact]
    public async Task Examples_run_with_tls_and_a_user()
    {
        var url = _server.Urls[0].Replace("://", "://alice:secret@", StringComparison.Ordinal);

        // Five cold processes at once can miss the time limit of their first request on a busy machine.
        List<ProgramRun> runs = [];
        foreach (var name in Examples)
        {
            runs.Add(await ExampleProgram.RunWith($"SSL_CERT_FILE={_authority.CertificateFile}", name, url));
        }

        Assert.All(runs, static run => Assert.Equal((0, ""), (run.ExitCode, run.Errors)));
        Assert.EndsWith("caller: orders-1 was removed", runs[0].Output.TrimEnd(), StringComparison.Ordinal);
        Assert.EndsWith("The file contains: Ben was here.", runs[1].Output.TrimEnd(), StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _authority.Dispose();
    }
}
