using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;

namespace Coordination.Proxy.Tests.EtcdProxies;

/// <summary>Tests <c>gateway start</c> and <c>grpc-proxy start</c> as processes, with etcdctl as the client.</summary>
[Trait("Tier", "System")]
public sealed class EtcdProxyProcessTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(60);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Gateway_skips_an_endpoint_that_does_not_accept_connections()
    {
        var ports = LoopbackPorts.Find();
        await using var proxy = Start(ports, "gateway", $"--endpoints=127.0.0.1:{ports.Peer},{store.Url}");
        await Eventually.Holds(
            () => proxy.Output.Contains("ready to proxy client requests", StringComparison.Ordinal), () => proxy.Output);

        Assert.Equal("OK", await Etcdctl(ports, "put", "gateway", "1"));
        Assert.Equal("gateway\n1", await Etcdctl(ports, "get", "gateway"));
        await Eventually.Holds(
            () => proxy.Output.Contains($"deactivated endpoint 127.0.0.1:{ports.Peer}", StringComparison.Ordinal), () => proxy.Output);
    }

    [Fact]
    public async Task Grpc_proxy_adds_its_namespace_to_all_keys()
    {
        var ports = LoopbackPorts.Find();
        await using var proxy = Start(
            ports, "grpc-proxy",
            $"--endpoints={store.Url.Authority}", "--namespace=ns/", $"--advertise-client-url=127.0.0.1:{ports.Client}");
        await Eventually.Holds(() => proxy.Output.Contains("started gRPC proxy", StringComparison.Ordinal), () => proxy.Output);
        await store.Client.KeyValues.PutAsync("outside", "x", cancellationToken: Token);

        Assert.Equal("OK", await Etcdctl(ports, "put", "a", "1"));
        Assert.Equal("SUCCESS\n\nOK\n\na\n1", await Etcdctl(ports, ["txn"], "value(\"a\") = \"1\"\n\nput b 2\nget a\n\n\n"));
        Assert.Equal("a\n1\nb\n2", await Etcdctl(ports, "get", "--from-key", ""));
        Assert.Equal("1", (await store.Client.KeyValues.GetAsync("ns/a", cancellationToken: Token)).KeyValue?.Value.ToString());
        Assert.Equal("1\na\n1", await Etcdctl(ports, "del", "--prev-kv", "a"));
        Assert.EndsWith($"127.0.0.1:{ports.Client}, false", await Etcdctl(ports, "member", "list"), StringComparison.Ordinal);

        // The .NET client would send these in a batch, whose keys the proxy does not know.
        await using var client = new CoordinationClient(ports.ClientUrl.ToString());
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => client.KeyValues.PutAsync($"many/{i}", "", cancellationToken: Token)));
        Assert.Equal(50, (await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix("ns/many/"), cancellationToken: Token)).Count);

        var changes = await client.Watches.WatchAsync("b", new WatchOptions { StartRevision = 1 }, Token).FirstAsync(Token);
        Assert.Equal("b", changes.Events[0].KeyValue.Key.ToString());
    }

    [Fact]
    public async Task Grpc_proxy_expects_each_members_own_name()
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.IssueServer("second", "127.0.0.1");
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                ListenClientUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = certificate.CertificateFile, KeyFile = certificate.KeyFile },
            },
            null, Token);
        var ports = LoopbackPorts.Find();
        await using var proxy = Start(
            ports, "grpc-proxy", $"--endpoints=https://localhost:{ports.Peer},{node.ClientUrl}",
            $"--cacert={authority.CertificateFile}", "--resolver-prefix=proxies", "--resolver-ttl=10");
        await Eventually.Holds(() => proxy.Output.Contains("started gRPC proxy", StringComparison.Ordinal), () => proxy.Output);

        Assert.Equal("OK", await Etcdctl(ports, "put", "a", "1"));

        // The proxy registers itself over TLS, too.
        using var limit = new CancellationTokenSource(CommandMax);
        while (!(await Etcdctl(ports, "member", "list")).Contains("127.0.0.1:23790", StringComparison.Ordinal))
        {
            Assert.False(limit.IsCancellationRequested, proxy.Output);
        }
    }

    [Fact]
    public async Task Grpc_proxy_reports_its_health_and_metrics_to_plain_clients()
    {
        var ports = LoopbackPorts.Find();
        await using var proxy = Start(ports, "grpc-proxy", $"--endpoints={store.Url.Authority}");
        await Eventually.Holds(() => proxy.Output.Contains("started gRPC proxy", StringComparison.Ordinal), () => proxy.Output);
        using var client = new HttpClient { BaseAddress = ports.ClientUrl };

        Assert.Equal("""{"health":"true","reason":""}""", await UntilHealthy(client, "/health"));
        Assert.Equal("""{"health":"true","reason":""}""", await UntilHealthy(client, "/proxy/health"));
        Assert.StartsWith(
            "# ", await client.GetStringAsync(new Uri("/proxy/metrics", UriKind.Relative), Token), StringComparison.Ordinal);
        Assert.Equal("OK", await Etcdctl(ports, "put", "a", "1"));
    }

    [Fact]
    public async Task Grpc_proxy_without_members_is_unhealthy()
    {
        var ports = LoopbackPorts.Find();
        await using var proxy = Start(ports, "grpc-proxy", $"--endpoints=127.0.0.1:{ports.Peer}");
        await Eventually.Holds(() => proxy.Output.Contains("started gRPC proxy", StringComparison.Ordinal), () => proxy.Output);
        using var client = new HttpClient { BaseAddress = ports.ClientUrl };

        using var response = await client.GetAsync(new Uri("/proxy/health", UriKind.Relative), Token);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.StartsWith(
            """{"health":"false","reason":"GET ERROR:""", await response.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Http_proxy_finds_the_members_and_forwards_requests_of_the_v2_api()
    {
        var ports = LoopbackPorts.Find();
        var folder = Directory.CreateTempSubdirectory("http-proxy-");
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                HasV2 = true,
                ListenPeerUrls = [ports.PeerUrl],
                InitialAdvertisePeerUrls = [ports.PeerUrl],
                InitialCluster = new Dictionary<string, IReadOnlyList<Uri>> { [options.Name] = [ports.PeerUrl] },
            },
            null, Token);
        await using var proxy = ServerProcess.Start(
            ProxyProgram.Command, folder,
            [
                "--proxy=on", $"--data-dir={folder.FullName}", $"--listen-client-urls={ports.ClientUrl}",
                $"--initial-cluster=node={ports.PeerUrl}", "--strict-reconfig-check",
            ]);
        using var client = new HttpClient { BaseAddress = ports.ClientUrl };
        await Eventually.Holds(() => File.Exists(Path.Combine(folder.FullName, "proxy", "cluster")), () => proxy.Output);

        // The proxy reads the members while it opens its port.
        await Eventually.Holds(() => proxy.Output.Contains("listening for client requests", StringComparison.Ordinal), () => proxy.Output);

        using var created = await client.PutAsync(
            new Uri("/v2/keys/a", UriKind.Relative), new FormUrlEncodedContent([KeyValuePair.Create("value", "1")]), Token);

        Assert.Equal(HttpStatusCode.Created, created.StatusCode);
        Assert.Contains(
            "\"value\":\"1\"", await client.GetStringAsync(new Uri("/v2/keys/a", UriKind.Relative), Token), StringComparison.Ordinal);
        Assert.Contains(
            node.ClientUrl.Authority, await client.GetStringAsync(new Uri("/v2/config/local/proxy", UriKind.Relative), Token),
            StringComparison.Ordinal);
        folder.Delete(recursive: true);
    }

    /// <summary>Returns the first healthy response. The check has a second, which a new process on a busy machine can exceed.</summary>
    private static async Task<string> UntilHealthy(HttpClient client, string path)
    {
        using var limit = new CancellationTokenSource(CommandMax);
        while (true)
        {
            using var response = await client.GetAsync(new Uri(path, UriKind.Relative), Token);
            var body = await response.Content.ReadAsStringAsync(Token);
            if (response.IsSuccessStatusCode)
            {
                return body;
            }

            Assert.False(limit.IsCancellationRequested, body);
        }
    }

    private static ServerProcess Start(LoopbackPorts ports, string command, params IEnumerable<string> flags) => ServerProcess.Start(
        ProxyProgram.Command, new DirectoryInfo(Path.GetTempPath()),
        [command, "start", $"--listen-addr=127.0.0.1:{ports.Client}", .. flags]);

    private static Task<string> Etcdctl(LoopbackPorts ports, params string[] arguments) => Etcdctl(ports, arguments, string.Empty);

    private static async Task<string> Etcdctl(LoopbackPorts ports, string[] arguments, string input)
    {
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        var run = await ProgramRun.Expect(
            etcdctl, [$"--endpoints=127.0.0.1:{ports.Client}", "--command-timeout=20s", .. arguments], CommandMax, Token, input: input);
        return run.Output.Trim();
    }
}
