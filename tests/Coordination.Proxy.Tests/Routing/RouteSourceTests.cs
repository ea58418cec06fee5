using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy.Tests.Routing;

/// <summary>A route behaves alike whether it is a default route, or declared by an instance or by the document.</summary>
public sealed class RouteSourceTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    /// <summary>The target, and a text in the response. NAME is the first segment of the route's path.</summary>
    private static readonly (string Target, string Expected)[] Cases =
    [
        ("/NAME", "X-Target: /\r"), ("/NAME/", "X-Target: /\r"), ("/NAME/a%2Fb?c=%7e", "X-Target: /a%2Fb?c=%7e\r"),
        ("/UPPER/a", "X-Target: /a\r"), ("/NAME/a/../b", "X-Target: /b\r"), ("/NAMEs", " 404 "), ("/NAME/..%2Fadmin", " 400 "),
        ("/NAME/docs", "Location: /NAME/docs/\r"), ("/NAME/docs", "Content-Location: /NAME/index\r"),
        ("/NAME/docs", "Set-Cookie: a=1; Path=/NAME\r"), ("/NAME/docs", "X-Prefix: /NAME\r"), ("/NAME/docs", "X-Host: 127.0.0.1\r"),
    ];

    [Theory]
    [InlineData("default")]
    [InlineData("metadata")]
    [InlineData("document")]
    public async Task Paths_headers_redirects_and_cookies_are_converted_alike(string source)
    {
        var token = TestContext.Current.CancellationToken;
        await using var backend = await Backend.StartAsync("1", static context =>
        {
            var (request, headers) = (context.Request, context.Response.Headers);
            headers["X-Target"] = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            (headers["X-Prefix"], headers["X-Host"]) = (request.Headers["X-Forwarded-Prefix"], request.Host.Host);
            (headers.Location, headers.ContentLocation, headers.SetCookie) = ($"http://{request.Host}/docs/", "/index", "a=1; Path=/");
            return context.Response.WriteAsync("text");
        });
        var service = source == "default" ? source : $"by-{source}";
        var instance = source == "metadata" ? backend.Of(service, ("proxy.path", "/metadata")) : backend.Of(service);
        await new ServiceRegistry(shared.Store.Client.Root).RegisterForLeaseAsync(instance, LeaseId.None, token);
        await new ConfigurationDocument(shared.Store.Client.Root, $"config/{SharedProxy.DocumentName}").PublishAsync(
            """{ "routes": [ { "name": "a", "service": "by-document", "path": "/document" } ] }""", token);
        await Eventually.Equal(200, () => shared.Proxy.GetStatus($"/{source}"));

        foreach (var (target, expected) in Cases)
        {
            Assert.Contains(Fill(expected), await RawHttp.Get(shared.Proxy.Client.BaseAddress!, Fill(target)), StringComparison.Ordinal);
        }

        string Fill(string text) =>
            text.Replace("NAME", source, StringComparison.Ordinal).Replace("UPPER", source.ToUpperInvariant(), StringComparison.Ordinal);
    }
}
