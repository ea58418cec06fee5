using Coordination.Proxy.Tests.Forwarding;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Proxy.Tests.EtcdProxies;

/// <summary>What etcd's proxies do when a member closes its connection without a response.</summary>
public sealed class RepeatedRequestTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcd-proxy-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("POST", 0, 502, 1)]
    [InlineData("POST", 1, 502, 1)]
    [InlineData("PUT", 1, 200, 2)]
    public async Task The_v2_proxy_repeats_only_idempotent_requests(string method, int bodyBytes, int status, int count)
    {
        await using var closing = new ScriptedInstance { Respond = static _ => ("", true) };
        await using var next = new ScriptedInstance();
        var list = $$"""[{"clientURLs":["{{closing.Url}}","{{next.Url}}"]}]""";
        await using var peer = new ScriptedInstance { Respond = _ => ($"HTTP/1.1 200 OK\r\n\r\n{list}", true) };
        using var members = new V2Members(CreateFlags(peer), NullLogger<V2Members>.Instance);
        await members.RefreshAsync(Token);
        using var body = new MemoryStream(new byte[bodyBytes]);
        var http = new DefaultHttpContext { Request = { Method = method, Path = "/v2/keys/queue", Body = body } };

        await new HttpProxy(members, isReadOnly: false).ServeAsync(http);

        Assert.Equal((status, count), (http.Response.StatusCode, closing.Requests.Count + next.Requests.Count));
        Assert.Equal([next.Url], members.Available);
    }

    [Fact]
    public async Task The_gRPC_proxy_sends_a_POST_without_a_body_once()
    {
        await using var member = new ScriptedInstance { Respond = static _ => ("", true) };
        string[] addresses = [new Uri(member.Url).Authority];
        var endpoints = new EtcdEndpoints(addresses, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance);
        using var upstream = new EtcdUpstream(CreateFlags(member), addresses, endpoints, NullLogger<EtcdUpstream>.Instance);
        using var request = new HttpRequestMessage(HttpMethod.Post, upstream.Url);

        await Assert.ThrowsAsync<HttpRequestException>(() => upstream.Client.SendAsync(request, Token));

        Assert.Single(member.Requests);
    }

    private EtcdProxyFlags CreateFlags(ScriptedInstance peer) => EtcdProxyFlags.ReadKnown([], new Dictionary<string, string>
    {
        ["data-dir"] = _folder.FullName,
        ["initial-cluster"] = peer.Url,
        ["proxy-refresh-interval"] = "600000",
        ["proxy-failure-wait"] = "600000",
        ["peer-trusted-ca-file"] = "",
        ["peer-cert-file"] = "",
        ["cacert"] = "",
        ["cert"] = "",
        ["insecure-skip-tls-verify"] = "false",
    });
}
