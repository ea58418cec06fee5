using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Coordination.Client;
using Coordination.Recipes;
using Coordination.Site.Tests.Deployment;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coordination.Site.Tests.Applications;

/// <summary>
/// A service behind an automatic certificate, access rules and redirects. Its server is also the issuer and the authentication service. No
/// fault or procedure may open a protected route, or close it for its users.
/// </summary>
internal sealed class Reports(AcmeAuthority acme, Journal journal) : IAsyncDisposable
{
    private const string Origin = "https://app.site.test";

    private readonly HttpClient _http = new(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false, SslOptions = acme.Trust })
    {
        Timeout = TimeSpan.FromSeconds(60),
    };

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly int _port = ReservedPorts.Next();
    private WebApplication? _server;

    private string Issuer => $"http://127.0.0.1:{_port}";

    private string Document => $$"""
        {
          "certificates": { "authority": "{{acme.DirectoryUrl}}", "acceptTerms": true, "hosts": ["www.site.test"] },
          "https": { "hosts": ["www.site.test"], "hsts": "365d" },
          "routes": [
            { "name": "api", "service": "reports", "path": "/api", "cors": { "origins": ["{{Origin}}"] }, "bodyMax": "1MB",
              "access": { "networks": ["127.0.0.0/8"],
                "jwt": { "issuer": "{{Issuer}}", "keys": "{{Issuer}}/keys", "audience": "reports", "headers": { "X-User": "sub" } } } },
            { "name": "site", "service": "reports", "path": "/site", "addSlash": true, "compress": true, "cookies": { "secure": true },
              "access": { "forward": { "service": "reports", "path": "/verify", "headers": ["X-User"], "timeout": "60s" } } },
            { "name": "office", "service": "reports", "path": "/office", "access": { "networks": ["10.0.0.0/8"] } },
            { "name": "old", "path": "/old", "redirect": { "to": "/site", "status": 301 } }
          ]
        }
        """;

    public async Task Register(CoordinationClient root)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port));
        _server = builder.Build();
        _server.Run(Respond);
        await _server.StartAsync();
        await Wait.For(() => new ConfigurationDocument(root.Root, "config/proxy").PublishAsync(Document));
        await Wait.For(() => root.KeyValues.PutAsync("services/reports/a", $$"""{"address":"127.0.0.1","port":{{_port}}}"""));
    }

    /// <summary>Begins to send allowed and forbidden requests through the proxy, in rotation.</summary>
    public async Task Use(Uri proxy, Background background)
    {
        var token = $"Authorization: Bearer {CreateToken()}";
        (string Path, string Header, string Response)[] cases =
        [
            ("/api/1", token, $"200 ada {Origin}"), ("/api/1", "X-User: root", "401"), ("/reports/1", token, "404"),
            ("/site/1", "Cookie: session=ada", "200 ada a=1; path=/site; Secure"), ("/site/1", "X-User: root", "302 /login"),
            ("/site", "Cookie: session=ada", "308 /site/"), ("/office", token, "403"), ("/old/1", token, "301 /site/1"),
            ("/orders/1", "Host: www.site.test", "308 https://www.site.test/orders/1"),
            ($"{acme.Https}old/1", "Host: www.site.test", "301 /site/1"),
        ];
        await Wait.While(() => Request(proxy, cases[0], TestContext.Current.CancellationToken));
        await Wait.While(() => Request(proxy, cases[^1], TestContext.Current.CancellationToken));
        var turn = 0;
        background.Repeat("guarded requests", TimeSpan.FromMilliseconds(200), async stop =>
        {
            if (await Request(proxy, cases[turn++ % cases.Length], stop) is { } failure)
            {
                journal.Violated(failure);
            }
        });
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _key.Dispose();
    }

    private async Task<string?> Request(Uri proxy, (string Path, string Header, string Response) expected, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(proxy, expected.Path)) { Headers = { { "Origin", Origin } } };
        var header = expected.Header.Split(": ", 2);
        request.Headers.Add(header[0], header[1]);

        // Each request over HTTPS has its own handshake.
        request.Headers.ConnectionClose = request.RequestUri!.Scheme == Uri.UriSchemeHttps;
        try
        {
            using var response = await _http.SendAsync(request, stop);
            var shown = expected.Path == "/api/1" ? "Access-Control-Allow-Origin" : "Set-Cookie";
            var details = response.IsSuccessStatusCode
                ? $"{await response.Content.ReadAsStringAsync(stop)} {response.Headers.GetValues(shown).Single()}"
                : $"{response.Headers.Location}";
            var actual = $"{(int)response.StatusCode} {details}".Trim();
            return actual == expected.Response ? null : $"{expected.Path} with {header[0]} got '{actual}' instead of '{expected.Response}'";
        }
        catch (HttpRequestException failure)
        {
            return $"a request for {expected.Path} failed: {failure.Message}";
        }
    }

    private Task Respond(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        switch (request.Path.Value)
        {
            case "/keys":
                var point = _key.ExportParameters(false).Q;
                var (x, y) = (Encode(point.X), Encode(point.Y));
                return response.WriteAsync($$"""{"keys":[{"kty":"EC","crv":"P-256","x":"{{x}}","y":"{{y}}"}]}""");
            case "/verify" when request.Cookies["session"] is { } user:
                response.Headers["X-User"] = user;
                return Task.CompletedTask;
            case "/verify":
                response.Redirect("/login");
                return Task.CompletedTask;
            default:
                response.Cookies.Append("a", "1");
                return response.WriteAsync($"{request.Headers["X-User"]}");
        }
    }

    private string CreateToken()
    {
        var expiry = DateTimeOffset.UtcNow.AddDays(7).ToUnixTimeSeconds();
        var claims = $$"""{"iss":"{{Issuer}}","aud":"reports","exp":{{expiry}},"sub":"ada"}""";
        var content = $"{Encode("""{"alg":"ES256"}"""u8)}.{Encode(Encoding.UTF8.GetBytes(claims))}";
        return $"{content}.{Encode(_key.SignData(Encoding.ASCII.GetBytes(content), HashAlgorithmName.SHA256))}";
    }

    private static string Encode(ReadOnlySpan<byte> bytes) => Base64Url.EncodeToString(bytes);
}
