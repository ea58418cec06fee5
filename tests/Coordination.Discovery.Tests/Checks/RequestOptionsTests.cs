using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coordination.Discovery.Tests.Checks;

/// <summary>What a member sends for the settings of a check, and how it rates the response.</summary>
public sealed class RequestOptionsTests : IAsyncLifetime
{
    private static readonly NetworkProbe Probe = new(new CheckNetworks([IPNetwork.Parse("127.0.0.0/8")]));

    private readonly ConcurrentQueue<string> _requests = [];
    private readonly ConcurrentDictionary<string, string> _headers = [];
    private readonly ConcurrentDictionary<string, CancellationToken> _connections = [];
    private readonly X509Certificate2 _certificate = CreateCertificate();
    private WebApplication _server = null!;
    private string? _serverName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(tls => tls.ServerCertificateSelector = (_, name) =>
            {
                _serverName = name;
                return _certificate;
            }));
        }).UseKestrelHttpsConfiguration();
        _server = builder.Build();
        _server.Run(RespondAsync);
        await _server.StartAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    [Fact]
    public async Task The_request_has_the_method_the_host_and_the_headers()
    {
        var result = await CheckAsync(
            "http:/200", "check.method=POST", "check.host=shop.test", "check.header.Authorization=Basic a2V5; b=c",
            "check.header.User-Agent=mine", "check.header.Content-Type=text/plain");

        Assert.Equal("HTTP 200", result.Text);
        Assert.Equal(["POST /200"], _requests);
        Assert.Equal(
            ("shop.test", "Basic a2V5; b=c", "mine", "text/plain"),
            (_headers["Host"], _headers["Authorization"], _headers["User-Agent"], _headers["Content-Type"]));
    }

    [Theory]
    [InlineData("2xx,401", 401, InstanceHealth.Passing)]
    [InlineData("2xx, 401", 403, InstanceHealth.Critical)]
    [InlineData("204", 200, InstanceHealth.Critical)]
    [InlineData("204", 429, InstanceHealth.Warning)]
    [InlineData("4xx", 429, InstanceHealth.Passing)]
    public async Task Only_the_listed_statuses_pass(string accepted, int status, InstanceHealth health) =>
        Assert.Equal(health, (await CheckAsync($"http:/{status}", $"check.status={accepted}")).Health);

    [Theory]
    [InlineData("/302?/200", "HTTP 200", "POST /302,GET /200")]
    [InlineData("/307?200", "HTTP 200", "POST /307,POST /200")]
    [InlineData("/301?http://shop.test/503", "HTTP 503", "POST /301,GET /503")]
    [InlineData("/302?https://shop.test/200", "HTTP 302", "POST /302")]
    [InlineData("/308?", "HTTP 308", "POST /308,POST /308,POST /308,POST /308,POST /308,POST /308")]
    public async Task Redirects_on_the_same_server_are_followed_without_cookies(string path, string text, string requests)
    {
        var result = await CheckAsync($"http:{path}", "check.redirects=true", "check.method=POST", "check.host=shop.test");

        Assert.Equal((text, requests), (result.Text, string.Join(',', _requests)));
        Assert.DoesNotContain("Cookie", _headers);
    }

    [Fact]
    public async Task Redirects_are_followed_only_on_request_and_never_to_another_server()
    {
        using var other = new LoopbackService();

        Assert.Equal("HTTP 302", (await CheckAsync("http:/302?/200")).Text);
        Assert.Equal("HTTP 302", (await CheckAsync($"http:/302?http://{other.EndPoint}/200", "check.redirects=true")).Text);
        Assert.Equal(["GET /302", "GET /302"], _requests);
        Assert.Empty(other.Requests);
    }

    [Theory, InlineData("https:/200", "HTTP 200"), InlineData("grpcs", "gRPC SERVING")]
    public async Task An_unknown_certificate_passes_only_without_verification(string check, string text)
    {
        var verified = await CheckAsync(check, "check.host=shop.test");
        Assert.Equal(InstanceHealth.Critical, verified.Health);
        Assert.StartsWith("TLS: The remote certificate is invalid", verified.Text, StringComparison.Ordinal);
        Assert.Empty(_requests);

        Assert.Equal(text, (await CheckAsync(check, "check.host=shop.test", "check.verify=false")).Text);
        Assert.Equal("shop.test", _serverName);
        Assert.Equal(verified, await CheckAsync(check, "check.host=shop.test"));
    }

    [Theory, InlineData("https:/200"), InlineData("grpcs")]
    public async Task Each_check_opens_and_closes_a_connection(string check)
    {
        await CheckAsync(check, "check.verify=false");
        await CheckAsync(check, "check.verify=false");

        Assert.Equal(2, _connections.Count);
        await Eventually.Holds(() => _connections.Values.All(static closed => closed.IsCancellationRequested));
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=shop.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    private Task<ProbeResult> CheckAsync(string check, params string[] settings)
    {
        var metadata = settings.Select(setting => setting.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        metadata["check"] = check;
        var definition = CheckDefinition.Find(metadata)!;
        var url = _server.Urls.Select(text => new Uri(text)).Single(url => url.Scheme == definition.Scheme);
        return Probe.RunAsync(new CheckTarget(url.Host, url.Port, definition), Token);
    }

    /// <summary>Responds with the status in the path, and with the query as the location.</summary>
    private async Task RespondAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        _requests.Enqueue($"{request.Method} {request.Path}");
        _connections[context.Connection.Id] = context.Features.Get<IConnectionLifetimeFeature>()!.ConnectionClosed;
        foreach (var (name, value) in request.Headers)
        {
            _headers[name] = value.ToString();
        }

        if (request.ContentType == "application/grpc")
        {
            // Uncompressed, two bytes long: field 1 with the status SERVING.
            response.ContentType = request.ContentType;
            await response.Body.WriteAsync(new byte[] { 0, 0, 0, 0, 2, 8, 1 });
            response.AppendTrailer("grpc-status", "0");
            return;
        }

        response.StatusCode = int.Parse(request.Path.Value![1..], provider: null);
        response.Headers.Location = request.QueryString.Value is { Length: > 1 } query ? query[1..] : request.Path.Value;
        response.Headers.SetCookie = "session=1";
    }
}
