using System.IO.Compression;
using Coordination.Proxy.Tests.Access;

namespace Coordination.Proxy.Tests.Browsers;

[Collection(nameof(GuardedSite))]
public sealed class BrowserTests(GuardedSite site)
{
    private const string AllowOrigin = "Access-Control-Allow-Origin";
    private const string Gzip = "Accept-Encoding: gzip";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/cors", "https://app.test", "https://app.test")]
    [InlineData("/cors", "https://www.xn--bcher-kva.test", "https://www.xn--bcher-kva.test")]
    [InlineData("/cors", "https://evilxn--bcher-kva.test", "")]
    [InlineData("/cors", "http://app.test", "")]
    [InlineData("/cors", "null", "")]
    [InlineData("/any", "https://other.test", "*")]
    [InlineData("/api/refused", "https://app.test", "https://app.test")]
    public async Task The_policy_of_the_route_replaces_the_CORS_headers_of_the_instance(string path, string origin, string allowed)
    {
        var reply = await site.Get($"{path}?h.{AllowOrigin}=instance", $"Origin: {origin}");

        Assert.Equal((allowed, "Origin"), (reply[AllowOrigin], reply["Vary"]));
    }

    [Fact]
    public async Task The_proxy_responds_to_preflight_requests_also_for_protected_routes_and_routes_with_methods()
    {
        string[] preflight = ["Origin: https://app.test", "Access-Control-Request-Method: PUT"];

        var reply = await site.Send("OPTIONS", "/cors", null, preflight);
        var guarded = await site.Send("OPTIONS", "/api/x", null, [.. preflight, "Access-Control-Request-Headers: authorization"]);

        Assert.Equal(
            (204, "https://app.test", "PUT", "x-a", "true", "3600"),
            (reply.Status, reply[AllowOrigin], reply["Access-Control-Allow-Methods"], reply["Access-Control-Allow-Headers"],
                reply["Access-Control-Allow-Credentials"], reply["Access-Control-Max-Age"]));
        Assert.Equal((204, "authorization"), (guarded.Status, guarded["Access-Control-Allow-Headers"]));
        Assert.Equal(401, (await site.Send("OPTIONS", "/api/x", null, preflight[0])).Status);
        Assert.Equal(401, (await site.Send("PUT", "/api/x", null, preflight)).Status);
        Assert.InRange((await site.Send("OPTIONS", "/cors", null, preflight[1])).Status, 404, 405);
        Assert.Equal("x-b", (await site.Get("/cors", preflight[0]))["Access-Control-Expose-Headers"]);
    }

    [Theory]
    [InlineData("gzip", "gzip")]
    [InlineData("gzip, deflate, br", "br")]
    public async Task Text_is_compressed_and_its_ETag_becomes_weak(string accepted, string used)
    {
        using var response = await site.Open("GET", "/site/page?h.ETag=%221%22", null, $"Accept-Encoding: {accepted}");

        Assert.Equal(
            (used, "W/\"1\"", "Accept-Encoding"),
            ($"{response.Content.Headers.ContentEncoding}", $"{response.Headers.ETag}", $"{response.Headers.Vary}"));
        using var reader = await Decompress(response);
        Assert.Equal(GuardedSite.Page, await reader.ReadToEndAsync(Token));
    }

    [Theory]
    [InlineData("/site/page", "Accept-Encoding: identity", "")]
    [InlineData("/site/short", Gzip, "")]
    [InlineData("/site/page?h.Content-Type=image/png", Gzip, "")]
    [InlineData("/site/page?h.Cache-Control=no-transform", Gzip, "")]
    [InlineData("/site/page?h.Content-Encoding=zstd", Gzip, "zstd")]
    [InlineData("/open/page", Gzip, "")]
    public async Task Other_responses_stay_as_they_are(string target, string accepted, string encoding)
    {
        var reply = await site.Get(target, accepted);

        Assert.Equal((200, encoding), (reply.Status, reply["Content-Encoding"]));
        Assert.Matches("^(/short|<p>Hello)", reply.Body);
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("br")]
    public async Task Compression_does_not_delay_a_stream(string encoding)
    {
        using var response = await site.Open("GET", "/site/stream", null, $"Accept-Encoding: {encoding}");

        using var reader = await Decompress(response);

        Assert.Equal("first", await reader.ReadLineAsync(Token).AsTask().WaitAsync(TimeSpan.FromSeconds(30), Token));
    }

    [Theory]
    [InlineData("a=secure", "a=secure; Secure; SameSite=Strict")]
    [InlineData("a=1; secure; samesite=none", "a=1; secure; samesite=none")]
    public async Task Cookies_of_instances_get_the_missing_attributes(string sent, string received) =>
        Assert.Equal(received, (await site.Get($"/site/x?h.Set-Cookie={Uri.EscapeDataString(sent)}"))["Set-Cookie"]);

    [Theory]
    [InlineData("other.test", "/sticky", "path=/; samesite=lax; httponly")]
    [InlineData("secure.test", "/sticky", "path=/; secure; samesite=lax; httponly")]
    [InlineData("other.test", "/embedded", "path=/; samesite=none; httponly; Secure")]
    public async Task The_session_cookie_of_the_proxy_follows_the_route_and_the_host(string host, string path, string attributes) =>
        Assert.Equal(attributes, (await site.Get(path, $"Host: {host}", "X-Forwarded-Proto: https"))["Set-Cookie"].Split("; ", 2)[1]);

    [Theory]
    [InlineData("/site/x", 1024, false, 200)]
    [InlineData("/site/x", 1025, false, 413)]
    [InlineData("/site/x", 500, true, 200)]
    [InlineData("/site/x", 1025, true, 413)]
    [InlineData("/open/x", 1025, false, 200)]
    public async Task Bodies_are_limited(string path, int length, bool isChunked, int status)
    {
        var reply = await site.Send("POST", path, new ByteArrayContent(new byte[length]), isChunked ? ["Transfer-Encoding: chunked"] : []);

        Assert.Equal((status, status == 413), (reply.Status, reply.Body.Contains(BodyLimit.Text, StringComparison.Ordinal)));
    }

    private static async Task<StreamReader> Decompress(HttpResponseMessage response)
    {
        var body = await response.Content.ReadAsStreamAsync(Token);
        return new StreamReader(response.Content.Headers.ContentEncoding.Single() == "br"
            ? new BrotliStream(body, CompressionMode.Decompress)
            : new GZipStream(body, CompressionMode.Decompress));
    }
}
