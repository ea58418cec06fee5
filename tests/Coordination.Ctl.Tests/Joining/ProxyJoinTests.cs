using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Client;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>Proxies that join with a token, and sign in with their certificates.</summary>
public sealed class ProxyJoinTests : IAsyncDisposable
{
    private readonly Site _site = new();
    private readonly ProxyMachine _proxy = new();

    private string Join => $"--join={_site.First.PathOf("proxy-token")}";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_certificate_of_a_proxy_gives_only_its_role_and_only_while_its_user_exists()
    {
        await StartAsync(1);
        using var certificate = _proxy.ReadCertificate();
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var namesake = new CertificateRequest(certificate.Subject, otherKey, HashAlgorithmName.SHA256)
            .CreateSelfSigned(certificate.NotBefore, certificate.NotAfter);
        await using var client = Connect(certificate);
        await using var stranger = Connect(namesake);

        Assert.Single(await client.ListMembersAsync(Cancelled));
        Assert.Equal(CoordinationError.PermissionDenied, await ErrorOf(client.KeyValues.GetAsync("a", cancellationToken: Cancelled)));
        Assert.Equal(CoordinationError.Unauthenticated, await ErrorOf(stranger.ListMembersAsync(Cancelled)));
        Assert.False(await _site.First.AcceptsAsMemberAsync(certificate));
        using var anonymous = await _proxy.GetFromConsulAsync("/v1/catalog/services");
        Assert.Equal(HttpStatusCode.Forbidden, anonymous.StatusCode);
        Assert.Equal("Application joined-proxies is up to date.", await _site.RunAsync("app", "sync"));
        Assert.True(OperatingSystem.IsLinux() && (int)File.GetUnixFileMode(_proxy.IdentityFile) == 0b110_000_000);

        await _site.RunAsync("app", "evict", "joined-proxies");
        Assert.Contains("coordctl app admit joined-proxies", (await _site.TryAsync("doctor")).Output, StringComparison.Ordinal);
        await _proxy.ExpectRefusalAsync("are evicted", Join, "--identity-file=second");
        await _proxy.ExpectRefusalAsync("keep --join", $"--coordinators={_site.First.ClientUrl}");
        await _site.RunAsync("app", "remove", "joined-proxies");

        Assert.Equal(CoordinationError.Unauthenticated, await ErrorOf(client.ListMembersAsync(Cancelled)));
        Assert.Equal("root", await _site.RunAsync("user", "list"));
    }

    [Fact]
    public async Task A_refused_join_names_its_cause_and_adds_no_user_or_member()
    {
        await _site.StartAsync(1);
        var revoked = await _site.RunAsync("token", "create", "--proxy");
        await _site.RunAsync("token", "revoke", revoked);

        await _proxy.ExpectRefusalAsync("was revoked", $"--join={revoked}");
        await _proxy.ExpectRefusalAsync("is for members", _site.Join);
        await _proxy.ExpectRefusalAsync("the join token is wrong", Relabel("join-token", "coordproxy1"));
        await _proxy.ExpectRefusalAsync("neither a join token nor an existing file", "--join=");
        await _proxy.ExpectRefusalAsync("--identity-file=missing/identity cannot be used", Join, "--identity-file=missing/identity");
        await _proxy.ExpectRefusalAsync("--join uses TLS", Join, $"--coordinators=http://127.0.0.1:{_site.First.Ports.Client}");
        await _proxy.ExpectRefusalAsync("must be different files", Join, "--identity-file=s", "--state-file=./s");
        await _site.Add().ExpectRefusalAsync("is for proxies", Join);
        await _site.Add().ExpectRefusalAsync("the join token is wrong", Relabel("proxy-token", "coordjoin1"));
        await File.WriteAllTextAsync(_proxy.IdentityFile, "coordination proxy identity, format 1\n", Cancelled);
        await _proxy.ExpectRefusalAsync("is damaged", Join);

        Assert.Empty(await ListProxiesAsync());
        Assert.Single(await _site.ListMembersAsync());

        string Relabel(string file, string prefix) => $"--join={prefix}.{_site.First.Read(file).Split('.', 2)[1]}";
    }

    [Fact]
    public async Task A_proxy_keeps_its_user_until_that_is_deleted_and_then_needs_a_new_token()
    {
        await StartAsync(1);
        var user = Assert.Single(await ListProxiesAsync());
        var second = $"--join={await _site.RunAsync("token", "create", "--proxy")}";
        await _proxy.StartAsync(second);
        await ExpectServiceAsync("orders");
        Assert.Equal([user], await ListProxiesAsync());

        await _site.RunAsync("user", "delete", user);
        await _proxy.StartAsync(second);
        await _proxy.WaitForLogAsync("this proxy's user does not exist");
        await _proxy.StartAsync($"--join={await _site.RunAsync("token", "create", "--proxy")}");

        await ExpectServiceAsync("payments");
        Assert.NotEqual(user, Assert.Single(await ListProxiesAsync()));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_proxy_follows_rotations_and_restarts_without_its_token_and_the_first_member()
    {
        await StartAsync(3);

        // A connection setting works for five rotations.
        for (var rotation = 0; rotation < 6; rotation++)
        {
            await _site.RunAsync("ca", "rotate", "--force");
            await _site.RunAsync("context", "refresh");
        }

        var root = (await _site.RunAsync("ca", "show", "--setting")).Split('=')[^1];
        await Eventually.Holds(() => _proxy.Identity.Contains(root, StringComparison.Ordinal), () => "the proxy keeps the old CA");
        await _site.First.LoseDataAsync();
        await Task.WhenAll(_site.Machines.Skip(1).Select(static machine => machine.StartAsync()));
        await ExpectServiceAsync("orders");

        await Task.WhenAll(_site.Machines.Select(static machine => machine.KillAsync()));
        await _proxy.StartAsync(Join);
        await _proxy.WaitForServiceAsync("tickets");
        await Task.WhenAll(_site.Machines.Skip(1).Select(static machine => machine.StartAsync()));
        await ExpectServiceAsync("payments");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_proxy_follows_another_document_with_the_documented_grants_and_rewrites_a_deleted_identity_file()
    {
        await StartAsync(1);
        var grant = RepositoryFile.Read("docs/operations/built-in-ca.md").Split('\n')
            .Single(static line => line.StartsWith("coordctl app grant", StringComparison.Ordinal));
        await _site.RunAsync([.. grant.Split(' ').Skip(1).Select(static word => word.Trim('\''))]);
        var document = _site.PathOf("edge.json");
        await File.WriteAllTextAsync(document, """{"routes":[{"name":"shop","service":"tickets","path":"/buy"}]}""", Cancelled);
        await _site.RunAsync("config", "edge", "--publish", document);

        await _proxy.StartAsync(Join, "--configuration=edge");
        var identity = _proxy.Identity;
        File.Delete(_proxy.IdentityFile);

        await _proxy.WaitForReportAsync("/buy");
        await Eventually.Holds(() => File.Exists(_proxy.IdentityFile));
        Assert.Equal(identity, _proxy.Identity);
    }

    public async ValueTask DisposeAsync()
    {
        await _proxy.DisposeAsync();
        await _site.DisposeAsync();
    }

    private static async Task<CoordinationError> ErrorOf(Task call) =>
        (await Assert.ThrowsAsync<RequestRefusedException>(() => call)).Error;

    private async Task StartAsync(int members)
    {
        await _site.StartAsync(members);
        await _proxy.StartAsync(Join);
        await ExpectServiceAsync("tickets");
    }

    private async Task ExpectServiceAsync(string service)
    {
        await _site.RunAsync("put", $"services/{service}/a", $$"""{"port":{{ReservedPorts.Next()}},"address":"127.0.0.1"}""");
        await _proxy.WaitForServiceAsync(service);
    }

    private async Task<string[]> ListProxiesAsync() =>
        [.. (await _site.RunAsync("user", "list")).Split('\n').Where(static user => user.StartsWith("proxy.", StringComparison.Ordinal))];

    private CoordinationClient Connect(X509Certificate2 certificate)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(_site.First.Read("ca.pem"));
        return new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri(_site.First.ClientUrl) },
            RequestTimeout = TimeSpan.FromMinutes(1),
            Tls = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = policy,
                ClientCertificateContext = SslStreamCertificateContext.Create(certificate, [], offline: true),
                ApplicationProtocols = [new SslApplicationProtocol("coordination-proxy")],
            },
        });
    }
}
