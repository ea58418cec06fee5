using Coordination.Proxy.Tests.Access;
using Coordination.Proxy.Tests.Tls;

namespace Coordination.Proxy.Tests.Redirects;

[Collection(nameof(GuardedSite))]
public sealed class RedirectTests(GuardedSite site)
{
    private const string Hsts = "Strict-Transport-Security";

    [Theory]
    [InlineData("secure.test:8080", "/open/a%2Fb/%7e?c=%20", "https://secure.test:8443/open/a%2Fb/%7e?c=%20")]
    [InlineData("SECURE.test.", "/api/x", "https://SECURE.test.:8443/api/x")]
    [InlineData("www.xn--bcher-kva.test", "/old", "https://www.xn--bcher-kva.test:8443/old")]
    public async Task Http_is_redirected_to_HTTPS_before_anything_else(string host, string target, string location)
    {
        var reply = await site.Get(target, $"Host: {host}");

        Assert.Equal((308, location, ""), (reply.Status, reply["Location"], reply[Hsts]));
    }

    [Fact]
    public async Task Other_hosts_are_served_and_gRPC_clients_get_an_error()
    {
        var grpc = await site.Send("POST", "/open", new StringContent("", null, "application/grpc"), "Host: secure.test");

        Assert.Equal("7", grpc["grpc-status"]);
        Assert.Equal(200, (await site.Get("/open", "Host: insecure.test")).Status);
    }

    [Theory]
    [InlineData("/open?h.Strict-Transport-Security=max-age%3D1", 200)]
    [InlineData("/api/x", 401)]
    public async Task Responses_over_HTTPS_have_HSTS(string target, int status)
    {
        using var client = TlsClient.Create(site.Proxy, site.Authority, "secure.test");
        using var response = await client.GetAsync(new Uri(target, UriKind.Relative), TestContext.Current.CancellationToken);

        Reply[] replies = [await Reply.Of(response), await site.Get(target, "Host: secure.test", "X-Forwarded-Proto: https")];

        Assert.All(replies, reply => Assert.Equal((status, "max-age=31536000; includeSubDomains"), (reply.Status, reply[Hsts])));
    }

    [Theory]
    [InlineData("/site", 308, "/site/")]
    [InlineData("/Site?a=b", 308, "/Site/?a=b")]
    [InlineData("/site/", 200, "")]
    [InlineData("/site/x", 200, "")]
    [InlineData("/open", 200, "")]
    [InlineData("/old", 301, "https://xn--bcher-kva.test/neu/%C3%A4")]
    [InlineData("/OLD/a%2Fb/?c=%0D%0A", 301, "https://xn--bcher-kva.test/neu/%C3%A4/a%2Fb/?c=%0D%0A")]
    [InlineData("/help/x?y", 302, "/open/faq?from=help")]
    [InlineData("/strip", 308, "/")]
    [InlineData("/strip//other.test", 308, "/other.test")]
    [InlineData("/strip/\\other.test", 308, "/%5Cother.test")]
    [InlineData("/docs/a", 308, "/docs/v2/a")]
    [InlineData("/docs/v2/a", 404, "")]
    public async Task Routes_redirect_as_the_document_says(string target, int status, string location)
    {
        var reply = await site.Get(target);

        Assert.Equal((status, location), (reply.Status, reply["Location"]));
    }

    [Fact]
    public async Task A_redirect_is_listed_as_a_route_but_not_as_a_service()
    {
        var report = await site.Proxy.Report();

        Assert.Equal("(redirect)", Assert.Single(report.Routes, route => route.Id == "document/moved").Service);
        Assert.DoesNotContain(report.Services, service => service.Name == "(redirect)");
    }
}
