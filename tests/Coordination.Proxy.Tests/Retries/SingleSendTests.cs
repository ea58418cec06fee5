using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Coordination.Proxy.Tests.Leaders;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;

namespace Coordination.Proxy.Tests.Retries;

/// <summary>An instance that closes its connection without a response gets a request that is not idempotent only once.</summary>
public sealed class SingleSendTests(ScriptedProxy fixture, TestStore store) : IClassFixture<ScriptedProxy>, IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("POST", "\r\n")]
    [InlineData("PATCH", "\r\n")]
    [InlineData("LOCK", "\r\n")]
    [InlineData("POST", "Content-Length: 0\r\n\r\n")]
    [InlineData("POST", "Expect: 100-continue\r\n\r\n")]
    [InlineData("POST", "Expect: 100-continue\r\nContent-Length: 0\r\n\r\n")]
    [InlineData("POST", "Expect: 100-continue\r\nContent-Length: 1\r\n\r\nx")]
    [InlineData("POST", "Connection: Upgrade\r\nUpgrade: tcp\r\n\r\n")]
    [InlineData("POST", "Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n")]
    [InlineData("POST", "Authorization: NTLM TlRMTVNTUAAB\r\n\r\n")]
    public async Task The_proxy_sends_it_once_on_new_and_on_pooled_connections(string method, string rest)
    {
        await using var instance = CreateInstance();
        var url = await fixture.Add(instance);

        string[] statuses = [await Send("close"), await Send("ok"), await Send("close")];

        Assert.Equal(["502", "200", "502"], statuses);
        Assert.Equal(["/close", "/ok", "/close"], instance.Requests.Select(static request => request.Line.Split(' ')[1]));

        async Task<string> Send(string path)
        {
            using var connection = await RawHttp.Open(url, $"{method} {url.AbsolutePath}{path} HTTP/1.1\r\nHost: a\r\n{rest}");
            using var reader = new StreamReader(connection.GetStream());
            while (true)
            {
                if ((await reader.ReadLineAsync(Token))!.Split(' ') is [_, not "100" and var status, ..])
                {
                    return status;
                }
            }
        }
    }

    [Fact]
    public async Task The_proxy_sends_it_once_to_an_instance_that_acts_without_asking_for_the_body()
    {
        await using var instance = CreateInstance();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(await fixture.Add(instance), "close"))
        {
            Headers = { ExpectContinue = true, TransferEncodingChunked = true },
            Content = new StringContent("x"),
        };

        using var response = await fixture.Proxy.Client.SendAsync(request, Token);

        Assert.Equal((HttpStatusCode.BadGateway, 1), (response.StatusCode, instance.Requests.Count));
    }

    [Fact]
    public async Task The_proxy_sends_it_once_for_a_client_with_HTTP_2()
    {
        await using var instance = CreateInstance();
        var url = await fixture.Add(instance);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(fixture.Proxy.Http2Url, $"{url.AbsolutePath}close"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await fixture.Proxy.Client.SendAsync(request, Token);

        Assert.Equal((HttpStatusCode.BadGateway, 1), (response.StatusCode, instance.Requests.Count));
    }

    [Fact]
    public async Task The_proxy_sends_it_once_to_an_instance_with_HTTP_2()
    {
        await using var backend = await Backend.StartAsync(
            "1",
            static context =>
            {
                if (context.Request.Path == "/close")
                {
                    context.Features.Get<IConnectionSocketFeature>()!.Socket.Shutdown(System.Net.Sockets.SocketShutdown.Send);
                }

                return Task.CompletedTask;
            },
            static listen => listen.Protocols = HttpProtocols.Http2);
        await new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(backend.Of("h2", ("proxy.http", "2")), LeaseId.None, Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        foreach (var (path, status) in new[] { ("close", 502), ("ok", 200), ("close", 502) })
        {
            using var connection = await RawHttp.Open(proxy.Client.BaseAddress!, $"POST /h2/{path} HTTP/1.1\r\nHost: a\r\n\r\n");
            using var reader = new StreamReader(connection.GetStream());
            Assert.StartsWith($"HTTP/1.1 {status}", await reader.ReadLineAsync(Token), StringComparison.Ordinal);
        }

        Assert.Equal(3, backend.Requests);
    }

    [Fact]
    public async Task The_copy_for_a_mirror_is_sent_once()
    {
        await using var instance = CreateInstance();
        var service = (await fixture.Add(instance)).AbsolutePath.Trim('/');
        Assert.True(fixture.Proxy.Services.GetRequiredService<IProxyStateLookup>().TryGetCluster(service, out var cluster));
        var sender = ActivatorUtilities.CreateInstance<MirrorSender>(fixture.Proxy.Services);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{instance.Url}close");

        // With all places taken, a free one shows that the copy has ended.
        Assert.All(Enumerable.Range(0, MirrorSender.CopiesMax), _ => Assert.True(sender.TryEnter()));
        new MirroredRequest(sender, service, cluster, cluster.Destinations["1"], hasBody: false).Begin(request);
        await Eventually.Holds(sender.TryEnter);

        Assert.Single(instance.Requests);
    }

    [Theory]
    [InlineData("", "plain", false)]
    [InlineData("", "expecting", true)]
    [InlineData("leader.", "elected", false)]
    public async Task HttpClient_sends_it_once_to_a_service(string role, string service, bool expectsContinue)
    {
        await using var instance = CreateInstance();
        await store.Put(service, "1", $$"""{"address":"127.0.0.1","port":{{new Uri(instance.Url).Port}},"leaderToken":5}""");
        await using var application = LeaderClientTests.Build(store.Client);
        using var client = application.GetRequiredService<IHttpClientFactory>().CreateClient();
        client.DefaultRequestHeaders.ExpectContinue = expectsContinue;

        using var response = await client.PostAsync(new Uri($"http://{role}{service}/ok"), null, Token);
        await Assert.ThrowsAsync<HttpRequestException>(() => client.PostAsync(new Uri($"http://{role}{service}/close"), null, Token));

        Assert.Equal((HttpStatusCode.OK, 2), (response.StatusCode, instance.Requests.Count));
    }

    [Fact]
    public async Task HttpClient_does_not_change_a_request_for_another_host()
    {
        await using var instance = CreateInstance();
        await using var application = LeaderClientTests.Build(store.Client);
        using var client = application.GetRequiredService<IHttpClientFactory>().CreateClient();
        client.DefaultRequestHeaders.ExpectContinue = true;

        using var response = await client.PostAsync(new Uri(instance.Url), null, Token);

        Assert.Contains("Expect: 100-continue", Assert.Single(instance.Requests).Headers);
    }

    private static ScriptedInstance CreateInstance() => new()
    {
        Respond = static request => request.Line.Contains("/close", StringComparison.Ordinal) ? ("", true) : (ScriptedInstance.Ok, false),
    };
}
