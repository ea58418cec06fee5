using System.Net;
using System.Net.WebSockets;

namespace Coordination.Proxy.Tests.Access;

/// <summary>Tests what real instances, issuers, browsers and load balancers send.</summary>
[Collection(nameof(GuardedSite))]
public sealed class NeighbourTests(GuardedSite site)
{
    [Theory]
    [InlineData("/cognito", """{"aud":null,"client_id":"shop"}""", 200)]
    [InlineData("/cognito", """{"client_id":"other"}""", 401)]
    [InlineData("/cognito", "{}", 401)]
    [InlineData("/issuers", "{}", 200)]
    [InlineData("/issuers", """{"iss":"SERVER/v2"}""", 200)]
    [InlineData("/issuers", """{"iss":"SERVER/v3"}""", 401)]
    [InlineData("/own-keys", """{"iss":"SERVER/v2"}""", 503)]
    [InlineData("/pods", """{"kubernetes.io":{"namespace":"prod"}}""", 200)]
    [InlineData("/pods", """{"kubernetes.io":{"namespace":"test"}}""", 403)]
    public async Task Tokens_of_Cognito_Entra_and_Kubernetes_can_be_checked(string path, string claims, int status)
    {
        var token = site.Issuer.Sign(claims.Replace("SERVER", site.Issuer.Name, StringComparison.Ordinal));

        await Eventually.Equal(status, async () => (await site.Get(path, $"Authorization: Bearer {token}")).Status);
    }

    [Theory]
    [InlineData("/limited", 302)]
    [InlineData("/by-user", 302)]
    [InlineData("/by-address", 200)]
    public async Task A_rate_limit_covers_refused_sign_ins_and_a_whole_IPv6_network(string path, int status)
    {
        async Task<int> From(string address) => (await site.Get(path, $"X-Forwarded-For: {address}")).Status;

        Assert.Equal((status, status, 429), (await From("2001:db8::1"), await From("2001:db8::2"), await From("2001:db8::3")));
        Assert.Equal(200, (await site.Get(path, "X-Forwarded-For: 2001:db8:0:1::1", "Cookie: session=200")).Status);
    }

    [Theory]
    [InlineData("wss", 200)]
    [InlineData("ws", 308)]
    public async Task A_secure_WebSocket_behind_a_trusted_proxy_is_not_redirected(string scheme, int status) =>
        Assert.Equal(status, (await site.Get("/open", "Host: secure.test", $"X-Forwarded-Proto: {scheme}")).Status);

    [Fact]
    public async Task A_WebSocket_in_HTTP_2_uses_the_route_for_GET()
    {
        using var client = new HttpClient();
        using var socket = new ClientWebSocket();
        (socket.Options.HttpVersion, socket.Options.HttpVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        var url = new Uri($"ws://{site.Proxy.Http2Url.Authority}/hub?access_token={site.Issuer.Sign()}");

        await socket.ConnectAsync(url, client, TestContext.Current.CancellationToken);

        Assert.Equal(WebSocketState.Open, socket.State);
    }

    [Fact]
    public async Task A_WebSocket_in_HTTP_2_uses_a_rule_for_upgrades()
    {
        using var client = new HttpClient();
        using var socket = new ClientWebSocket();
        (socket.Options.HttpVersion, socket.Options.HttpVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        socket.Options.CollectHttpResponseDetails = true;
        var url = new Uri($"ws://{site.Proxy.Http2Url.Authority}/upgrades");

        await Assert.ThrowsAsync<WebSocketException>(() => socket.ConnectAsync(url, client, TestContext.Current.CancellationToken));

        Assert.Equal(HttpStatusCode.Forbidden, socket.HttpStatusCode);
    }

    [Fact]
    public async Task A_token_in_the_query_counts_only_where_it_is_allowed_and_is_the_only_one()
    {
        var token = site.Issuer.Sign();

        Assert.Equal(200, (await site.Get($"/hub?access_token={token}")).Status);
        Assert.Equal(401, (await site.Get($"/api?access_token={token}")).Status);
        Assert.Equal(401, (await site.Get($"/hub?access_token={token}&access_token=x")).Status);
        Assert.Equal(401, (await site.Get("/hub?access_token=x", $"Authorization: Bearer {token}")).Status);
    }

    [Fact]
    public async Task A_default_route_rewrites_redirects() =>
        Assert.Equal("/forgotten/docs/", (await site.Get($"/forgotten/docs?h.Location={site.Issuer.Name}/docs/"))["Location"]);
}
