namespace Coordination.Proxy.Tests.Forwarding;

public sealed class PublicUrlsTests
{
    private static readonly Uri Instance = new("http://files.internal:9000/docs");

    [Theory]
    [InlineData("/site", "http://files.internal:9000/docs/?a=%7e#b", "/site/docs/?a=%7e#b")]
    [InlineData("/site", "HTTP://FILES.internal:9000?a", "/site/?a")]
    [InlineData("/site", "/docs/", "/site/docs/")]
    [InlineData("/site", "/sites", "/site/sites")]
    [InlineData("", "http://files.internal:9000/docs/", "/docs/")]
    [InlineData("", "http://files.internal:9000//other.test/", "/.//other.test/")]
    [InlineData("", "http://files.internal:9000/\\other.test/", "/./\\other.test/")]
    public void Urls_of_the_instance_lead_to_the_proxy(string prefix, string url, string expected) =>
        Assert.Equal(expected, new PublicUrls(prefix, Instance, null).RewriteUrl(url));

    [Theory]
    [InlineData("docs/")]
    [InlineData("?next=http://files.internal:9000/")]
    [InlineData("/site/docs/")]
    [InlineData("/site?a")]
    [InlineData("//other.test/docs")]
    [InlineData("http://files.internal:9001/docs")]
    [InlineData("http://files.internal:9000@other.test/")]
    [InlineData("mailto:ann@files.internal")]
    [InlineData("")]
    public void Other_urls_stay(string url) => Assert.Equal(url, new PublicUrls("/site", Instance, null).RewriteUrl(url));

    [Theory]
    [InlineData("/orders", "", "/orders", "/orders/42", "/orders/orders/42")]
    [InlineData("/orders", "", "/orders?new", "/orders/orders/42", "/orders/orders/42")]
    [InlineData("/orders", "/v2", "/v2/new", "/v2/42", "/orders/42")]
    [InlineData("", "/v2", "/v2/new", "/v2?a", "/?a")]
    [InlineData("", "/v2", "/v2/new", "/v2//other.test/", "/.//other.test/")]
    public void Own_paths_of_the_instance_are_recognized(string prefix, string pathBase, string received, string url, string expected) =>
        Assert.Equal(expected, new PublicUrls(prefix, new Uri(Instance, received), null, pathBase).RewriteUrl(url));

    [Fact]
    public void Url_with_the_kept_host_gets_the_prefix() =>
        Assert.Equal("https://shop.test/site/docs/", new PublicUrls("/site", Instance, "shop.test").RewriteUrl("https://shop.test/docs/"));

    [Theory]
    [InlineData("a=1; Path=/; HttpOnly", "a=1; Path=/site; HttpOnly")]
    [InlineData("a=1;path=/docs", "a=1; path=/site/docs")]
    [InlineData("a=1; Path=/site/docs", "a=1; Path=/site/docs")]
    [InlineData("path=/; Secure", "path=/; Secure")]
    [InlineData("a=1; Domain=.files.internal", "a=1")]
    [InlineData("a=1; Domain=shop.test", "a=1; Domain=shop.test")]
    [InlineData("__Host-a=1; Path=/; Secure", "__Host-a=1; Path=/; Secure")]
    public void Cookies_apply_to_the_route(string cookie, string expected) =>
        Assert.Equal(expected, new PublicUrls("/site", Instance, null).RewriteCookie(cookie));
}
