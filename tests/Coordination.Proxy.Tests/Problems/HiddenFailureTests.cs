using System.Net;
using System.Net.Sockets;
using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tcp;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Problems;

/// <summary>Failures without a status of 500 or above reach the proxy's report, from which the verdict comes, and the metrics.</summary>
public sealed class HiddenFailureTests(TestStore store) : IClassFixture<TestStore>
{
    private readonly HeldInterval _time = new(ProblemReporter.Interval);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_errors_of_grpc_count_in_trailers_and_headers_and_client_errors_do_not()
    {
        await using var backend = await Backend.StartAsync(
            "a",
            static async context =>
            {
                context.Response.ContentType = "application/grpc";
                if (context.Request.Query["header"] is [{ } status])
                {
                    context.Response.Headers["grpc-status"] = status;
                    return;
                }

                await context.Response.Body.WriteAsync(new byte[5]);
                context.Response.AppendTrailer("grpc-status", context.Request.Query["trailer"]);
            },
            static listen => listen.Protocols = HttpProtocols.Http2);
        await new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(backend.Of("calls", ("proxy.http", "2")), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, static settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")], _time);

        foreach (var query in new[] { "header=14", "trailer=0", "header=5", "trailer=3", "trailer=1", "trailer=2", "trailer=13" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(proxy.Http2Url, $"/calls/Method?{query}"))
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
            };
            using var response = await proxy.Client.SendAsync(request, Token);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            await UntilCounted(proxy, "calls");
        }

        Assert.Equal(
            "3 of 7 requests for calls failed at proxy edge. The last one got the gRPC status INTERNAL from instance a.",
            await ReadFinding(proxy, "calls", "grpc"));
    }

    [Fact]
    public async Task A_response_that_the_instance_aborts_counts()
    {
        using var received = new SemaphoreSlim(0);
        await using var backend = await Backend.StartAsync("a", async context =>
        {
            await context.Response.WriteAsync("beginning");
            await received.WaitAsync(context.RequestAborted);
            context.Abort();
        });
        await new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(backend.Of("files"), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, time: _time);

        for (var request = 0; request < ServiceFailures.ErrorsMin; request++)
        {
            using var response = await proxy.Client.GetAsync(
                new Uri("/files/", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, Token);
            received.Release();
            await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.ReadAsStringAsync(Token));
            await UntilCounted(proxy, "files");
        }

        Assert.Equal(
            "3 of 3 requests for files failed at proxy edge. The last one got an incomplete response from instance a.",
            await ReadFinding(proxy, "files", "aborted"));
    }

    [Theory]
    [InlineData("unregistered", 3)]
    [InlineData("repaired", 4)]
    public async Task A_TCP_connection_that_reaches_no_instance_counts(string service, int connections)
    {
        await using var backend = new TcpBackend("a");
        await using var proxy = await TestProxy.StartAsync(
            store.Url, settings => settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), service)), _time);
        var port = proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint;

        for (var connection = 0; connection < ServiceFailures.ErrorsMin; connection++)
        {
            Assert.True(await Record.ExceptionAsync(ReadGreeting) is IOException or SocketException);
        }

        if (service == "repaired")
        {
            await new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(backend.Of(service), LeaseId.None, Token);
            await proxy.UntilDestinations(service, 1);
            Assert.Equal("a", await ReadGreeting());
        }

        Assert.Equal(
            $"3 of {connections} requests for {service} failed at proxy edge. "
            + "The last one got a TCP reset from the proxy: No instance accepted the connection.",
            await ReadFinding(proxy, service, "tcp"));

        async Task<string?> ReadGreeting()
        {
            using var line = await TcpClientLine.ConnectAsync(port);
            return await line.Read();
        }
    }

    private static Task<string> ReadMetrics(TestProxy proxy) => proxy.Client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token);

    /// <summary>A client can have its response before the proxy has counted the request.</summary>
    private static Task UntilCounted(TestProxy proxy, string service) => Eventually.Holds(async () => (await ReadMetrics(proxy))
        .Contains($"coordination_proxy_requests_under_way{{service=\"{service}\"}} 0\n", StringComparison.Ordinal));

    private async Task<string> ReadFinding(TestProxy proxy, string service, string kind)
    {
        Assert.Contains(
            $"coordination_proxy_other_failures_total{{kind=\"{kind}\",service=\"{service}\"}} 3\n", await ReadMetrics(proxy),
            StringComparison.Ordinal);
        var key = ProxyReport.PrefixOf("services/") + proxy.Services.GetRequiredService<ProxyIdentity>().Id;
        ProxyReport? report = null;
        await _time.PassUntil(async () => (await store.Client.KeyValues.GetAsync(key, cancellationToken: Token)).KeyValue is { } stored
            && (report = ProxyReport.Find(stored.Value.Bytes.ToArray())) is { Failing: not null });
        return Assert.Single(ProxyRules.Run([("edge", report!)], DateTimeOffset.UtcNow)).Summary;
    }
}
