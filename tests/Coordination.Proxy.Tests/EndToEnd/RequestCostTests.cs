using System.Globalization;
using Coordination.Proxy.Tests.Tls;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Checks what a request and a handshake cost. The proxy is a process, so other tests add no allocations.</summary>
[Trait("Tier", "System")]
public sealed class RequestCostTests(TestStore store) : IClassFixture<TestStore>
{
    private const int Requests = 1_000;

    /// <summary>A Debug build, in which every asynchronous method allocates, needs about 3,800.</summary>
    private const int BytesMax = 4_500;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_plain_request_stays_within_its_limit_for_allocations()
    {
        await using var backend = await Backend.StartAsync("a");
        await store.Put("plain", "a", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await store.Put("plain", "b", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = new ProxyProgram([store.Url.ToString()]);
        await proxy.Start();
        await proxy.UntilUsed("plain", 2);
        using var client = new HttpClient();

        // The first round includes the start of the route. Background work only adds, so the lower figure counts.
        var bytes = Math.Min(await Measure(), await Measure());

        TestContext.Current.TestOutputHelper!.WriteLine($"{bytes:0} bytes per request");
        Assert.InRange(bytes, 100, BytesMax);

        async Task<double> Measure()
        {
            var before = await ReadAllocated();
            for (var request = 0; request < Requests; request++)
            {
                Assert.Equal("a /", await client.GetStringAsync(new Uri(proxy.Url, "/plain/"), Token));
            }

            return (await ReadAllocated() - before) / Requests;
        }

        async Task<double> ReadAllocated() => double.Parse(
            (await client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token)).Split("\ndotnet_gc_heap_total_allocated_total ")[1]
                .Split('\n')[0],
            CultureInfo.InvariantCulture);
    }

    /// <summary>In TLS 1.2 the server's order decides. In TLS 1.3 the proxy accepts the client's key share, as browsers send it.</summary>
    [Fact]
    public async Task Handshakes_use_X25519_unless_the_configuration_of_OpenSSL_prefers_another_group()
    {
        const string Defaults = "OPENSSL_CONF=/dev/null";
        using var authority = new TestAuthority();
        var files = authority.Issue("edge", "edge.test");
        var address = $"127.0.0.1:{ReservedPorts.Next()}";
        await using var proxy = new ProxyProgram(
            [store.Url.ToString()], "--tls-cert", files.CertificateFile!, "--tls-key", files.KeyFile!)
        {
            Variables = [Defaults],
            OtherUrl = $"https://{address}",
        };
        await proxy.Start();

        foreach (var (version, groups) in new[] { ("-tls1_2", "P-384:P-256:X25519"), ("-tls1_3", "X25519:P-384:P-256") })
        {
            var run = await ProgramRun.Of(
                "env", [Defaults, "openssl", "s_client", "-connect", address, version, "-groups", groups], TimeSpan.FromMinutes(1), Token);
            Assert.Contains("Temp Key: X25519", run.Output, StringComparison.Ordinal);
        }
    }
}
