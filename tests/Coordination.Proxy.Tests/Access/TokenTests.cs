using System.Net.WebSockets;
using Coordination.Proxy.Tests.Forwarding;
using Coordination.Tokens;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Proxy.Tests.Access;

[Collection(nameof(GuardedSite))]
public sealed class TokenTests(GuardedSite site)
{
    private const string Verified = "\"https://shop.test/verified\":true";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Valid => $"Authorization: Bearer {site.Issuer.Sign()}";

    [Theory]
    [InlineData("""{"alg":"RS256","kid":"rsa"}""")]
    [InlineData("""{"alg":"PS256","kid":"rsa"}""")]
    [InlineData("""{"alg":"ES256"}""")]
    public async Task A_valid_token_sets_the_identity_headers(string header)
    {
        var token = site.Issuer.Sign("""{"sub":"zoë","aud":["other","shop"],"realm":{"roles":["a","b"]}}""", header);

        var reply = await site.Get("/api/x", $"Authorization: bearer {token}");

        Assert.Contains("X-User: zoë\n", reply.Body, StringComparison.Ordinal);
        Assert.Contains("X-Roles: a,b\n", reply.Body, StringComparison.Ordinal);
        Assert.Contains(token, reply.Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"exp":1000}""", "has expired")]
    [InlineData("""{"exp":null}""", "has no expiry")]
    [InlineData("""{"nbf":3900000000}""", "not valid yet")]
    [InlineData("""{"exp":"never"}""", "is not")]
    [InlineData("""{"aud":"shop/"}""", "another audience")]
    [InlineData("""{"aud":null}""", "another audience")]
    [InlineData("""{"iss":"https://other.test"}""", "another issuer")]
    [InlineData("""{"iss":null}""", "another issuer")]
    [InlineData("""{"sub":"ada "}""", "outer space")]
    [InlineData("""{"realm":{"roles":["user"," admin"]}}""", "outer space")]
    [InlineData("""{"sub":"a\r\nX-Admin: 1"}""", "control character")]
    public Task Tokens_with_wrong_claims_are_refused(string claims, string reason) => AssertInvalid(site.Issuer.Sign(claims), reason);

    [Theory]
    [InlineData("""{"alg":"none"}""", "is not a JWT")]
    [InlineData("""{"alg":"HS256","kid":"oct"}""", "is not a JWT")]
    [InlineData("""{"alg":"ES256","kid":"ec","crit":["x"]}""", "is not a JWT")]
    [InlineData("""{"alg":"ES256","kid":"new"}""", "unknown key")]
    [InlineData("""{"alg":"ES256","kid":"rsa"}""", "invalid signature")]
    public Task Tokens_with_a_wrong_header_are_refused(string header, string reason) =>
        AssertInvalid(site.Issuer.Sign(header: header), reason);

    [Fact]
    public async Task Forged_malformed_and_huge_tokens_are_refused()
    {
        using var forger = new TestIssuer { Name = site.Issuer.Name };
        var (own, other) = (site.Issuer.Sign().Split('.'), site.Issuer.Sign("""{"sub":"root"}""").Split('.'));

        await AssertInvalid(forger.Sign(), "invalid signature");
        await AssertInvalid($"{own[0]}.{other[1]}.{own[2]}", "invalid signature");
        await AssertInvalid($"{own[0]}.{own[1]}.", "is not a JWT");
        await AssertInvalid($"{own[0]}.{own[1]}.%%", "The token");
        await AssertInvalid(site.Issuer.Sign($$"""{"x":"{{new string('x', SignedToken.LengthMax)}}"}"""), "is longer than");
        foreach (var garbage in (string[])["x", "..", "a.b.c", "a.b.c.d.e", "W10.W10.W10", $"{own[0]}.bnVsbA.{own[2]}"])
        {
            await AssertInvalid(garbage, "is not a JWT");
        }
    }

    [Fact]
    public async Task A_request_needs_exactly_one_bearer_token()
    {
        var missing = await site.Get("/api/x");

        Assert.Equal((401, "Bearer"), (missing.Status, missing["WWW-Authenticate"]));
        Assert.Equal(401, (await site.Get("/api/x", "Authorization: Basic YTpi")).Status);
        var twice = await RawHttp.Get(site.Proxy.Client.BaseAddress!, "/api/x", Valid, "Authorization: Bearer forged");
        Assert.StartsWith("HTTP/1.1 401", twice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, $$"""{"scope":"read write","realm":{"roles":["user","owner"]},{{Verified}}}""")]
    [InlineData(200, $$"""{"aud":"store","scope":["write"],"realm":{"roles":"admin"},{{Verified}}}""")]
    [InlineData(403, $$"""{"scope":"read writer","realm":{"roles":["admin"]},{{Verified}}}""")]
    [InlineData(403, $$"""{"scope":"write","realm":{"roles":"not admin"},{{Verified}}}""")]
    [InlineData(403, $$"""{"scope":"write","realm":"admin",{{Verified}}}""")]
    [InlineData(403, """{"scope":"write","realm":{"roles":["admin"]},"https://shop.test/verified":false}""")]
    public async Task Each_required_claim_needs_one_of_its_values(int status, string claims) =>
        Assert.Equal(status, (await site.Get("/claims", $"Authorization: Bearer {site.Issuer.Sign(claims)}")).Status);

    [Theory]
    [InlineData("/api/x", true)]
    [InlineData("/health", false)]
    public async Task Clients_can_neither_set_nor_suppress_identity_headers(string path, bool hasUser)
    {
        var reply = await RawHttp.Get(
            site.Proxy.Client.BaseAddress!, path, Valid, "x-user: forged", "X_User: forged", "X.USER: forged", "X-Roles: forged",
            "X-Original-URL: /forged", "X-Username: kept");
        var suppressed = await site.Get(path, Valid, "Connection: x-user, x-hop", "X-Hop: 1");

        Assert.DoesNotContain("forged", reply, StringComparison.Ordinal);
        Assert.Contains("X-Username: kept", reply, StringComparison.Ordinal);
        Assert.Equal(hasUser, suppressed.Body.Contains("X-User: ada\n", StringComparison.Ordinal));
        Assert.DoesNotContain("X-Hop", suppressed.Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/issuer-down")]
    [InlineData("/issuer-huge")]
    [InlineData("/issuer-garbage")]
    [InlineData("/issuer-other")]
    public async Task Requests_are_refused_without_the_keys_of_their_issuer_and_others_are_served(string path)
    {
        var reply = await site.Get(path, Valid);

        Assert.Equal((503, "coordination-proxy; error=destination_unavailable"), (reply.Status, reply["Proxy-Status"]));
        Assert.Equal(200, (await site.Get("/api/x", Valid)).Status);
    }

    [Fact]
    public async Task Grpc_calls_need_a_token()
    {
        using var channel = GrpcChannel.ForAddress(site.Proxy.Http2Url);
        var calls = channel.CreateCallInvoker();
        Metadata token = [new("authorization", $"Bearer {site.Issuer.Sign()}")];

        var refused = await Assert.ThrowsAsync<RpcException>(() => calls.AsyncUnaryCall(GrpcEcho.Unary, null, default, "a").ResponseAsync);

        Assert.Equal(StatusCode.Unauthenticated, refused.StatusCode);
        Assert.Equal("a", await calls.AsyncUnaryCall(GrpcEcho.Unary, null, new CallOptions(token), "a"));
    }

    [Fact]
    public async Task WebSockets_need_a_token()
    {
        var url = new Uri($"ws://{site.Proxy.Client.BaseAddress!.Authority}/api/socket");
        using var anonymous = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        using var signedIn = new ClientWebSocket();
        signedIn.Options.SetRequestHeader("Authorization", $"Bearer {site.Issuer.Sign()}");

        await Assert.ThrowsAsync<WebSocketException>(() => anonymous.ConnectAsync(url, Token));
        await signedIn.ConnectAsync(url, Token);

        Assert.Equal((401, WebSocketState.Open), ((int)anonymous.HttpStatusCode, signedIn.State));
    }

    private async Task AssertInvalid(string token, string reason)
    {
        var reply = await site.Get("/api/x", $"Authorization: Bearer {token}");

        Assert.Equal((401, "Bearer error=\"invalid_token\""), (reply.Status, reply["WWW-Authenticate"]));
        Assert.Contains(reason, reply.Body, StringComparison.Ordinal);
    }
}
