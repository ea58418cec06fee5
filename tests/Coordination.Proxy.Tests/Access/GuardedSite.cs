using System.Net;
using System.Threading.Channels;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Protocols;
using Coordination.Proxy.Tests.Tls;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.Access;

/// <summary>
/// A proxy with the routes of <c>guarded-site.json</c>. One server is the instance of all its services, the issuer and the authentication
/// service. Loopback is a trusted proxy, so tests choose the client's address with <c>X-Forwarded-For</c>.
/// </summary>
public sealed class GuardedSite : IAsyncLifetime
{
    public static readonly string Page = string.Concat(Enumerable.Repeat("<p>Hello</p>", 500));

    private static readonly string Huge = new(' ', 2 << 20);
    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });
    private Backend _backend = null!;
    private GrpcBackend _grpc = null!;

    public TestStore Store { get; } = new();

    internal TestProxy Proxy { get; private set; } = null!;

    internal TestIssuer Issuer { get; } = new();

    internal TestAuthority Authority { get; } = new();

    /// <summary>Gets the paths of the mirrored copies that have arrived.</summary>
    internal Channel<string> Copies { get; } = Channel.CreateUnbounded<string>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await Store.InitializeAsync();
        (_backend, _grpc) = (await Backend.StartAsync("1", RespondAsync), await GrpcBackend.StartAsync());
        Issuer.Name = $"http://{_backend.HostText}";
        await Register();
        var document = await File.ReadAllTextAsync(RepositoryFile.Find("tests/Coordination.Proxy.Tests/Access/guarded-site.json"), Token);
        await new ConfigurationDocument(Store.Client.Root, "config/proxy")
            .PublishAsync(document.Replace("SERVER", Issuer.Name, StringComparison.Ordinal), Token);
        var (files, any) = (Authority.Issue("edge", "secure.test"), new IPEndPoint(IPAddress.Loopback, 0));
        Proxy = await TestProxy.StartAsync(Store.Url, settings =>
        {
            settings.ListenHttp2 = settings.Listen;
            settings.Listen = [.. settings.Listen, new Uri("https://127.0.0.1:0")];
            (settings.TlsCertificateFiles, settings.TlsKeyFiles) = ([files.CertificateFile!], [files.KeyFile!]);
            settings.LogLevel = LogLevel.Error;
            settings.Proxy.TrustedProxies.Add(IPNetwork.Parse("127.0.0.1/32"));
            foreach (var target in (string[])["app", "app/port=alias", "open"])
            {
                settings.Proxy.TcpRoutes.Add(new TcpRoute(any, target));
            }
        });

        // On a busy machine, the first download of the keys can take longer than requests wait for it.
        using var limit = new CancellationTokenSource(TestProxy.StartupWait);
        while ((await Get("/api/x", $"Authorization: Bearer {Issuer.Sign()}")).Status != 200)
        {
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Proxy.DisposeAsync();
        await _backend.DisposeAsync();
        await _grpc.DisposeAsync();
        await Store.DisposeAsync();
        Issuer.Dispose();
        Authority.Dispose();
    }

    internal Task<Reply> Get(string target, params string[] headers) => Send("GET", target, null, headers);

    internal async Task<Reply> Send(string method, string target, HttpContent? body, params string[] headers)
    {
        using var response = await Open(method, target, body, headers);
        return await Reply.Of(response);
    }

    /// <summary>Sends a request with the target as it is written. Completes with the response headers.</summary>
    internal Task<HttpResponseMessage> Open(string method, string target, HttpContent? body, params string[] headers)
    {
        var url = new Uri(Proxy.Client.BaseAddress!.GetLeftPart(UriPartial.Authority) + target, AsWritten);
        var request = new HttpRequestMessage(new HttpMethod(method), url) { Content = body };
        foreach (var header in headers.Select(header => header.Split(": ", 2)))
        {
            request.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        return _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
    }

    private async Task Register()
    {
        ServiceInstance[] instances =
        [
            _backend.Of("api", ("proxy.path", "/declared")), _backend.Of("open"), _backend.Of("broken"), _backend.Of("forgotten"),
            _backend.Of("app") with { Ports = new Dictionary<string, int> { ["alias"] = _backend.Port } },
            _backend.Of("shadow") with { Ports = new Dictionary<string, int> { ["alias"] = _backend.Port } },
            _backend.Of("portal"), _backend.Of("auth"), _backend.Of("auth") with { Id = "dead", Port = 1 },
            _backend.Of("copier", ("proxy.mirror", "shadow")), _backend.Of("sticky", ("proxy.sticky", "home")), _grpc.Of("echo"),
        ];
        await Task.WhenAll(instances.Select(one => new ServiceRegistry(Store.Client.Root).RegisterAsync(one, cancellationToken: Token)));
    }

    private async Task RespondAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        foreach (var (name, values) in request.Query.Where(pair => pair.Key.StartsWith("h.", StringComparison.Ordinal)))
        {
            response.Headers[name[2..]] = values;
        }

        if (request.Headers.ContainsKey(Mirroring.MarkHeader))
        {
            Copies.Writer.TryWrite(request.Path);
        }

        if (context.WebSockets.IsWebSocketRequest)
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            return;
        }

        await request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
        var echo = $"{request.Path}\n{string.Concat(request.Headers.Select(header => $"{header.Key}: {header.Value}\n"))}";
        await (request.Path.Value switch
        {
            "/.well-known/openid-configuration" => Write($$"""{"issuer":"{{Issuer.Name}}","jwks_uri":"{{Issuer.Name}}/keys"}"""),
            "/keys" => Write(Issuer.KeySet),
            "/huge" => Write(Huge + Issuer.KeySet),
            "/silent" => Backend.NeverRespond(context),
            "/verify" => Verify(),
            "/page" => Write(Page),
            "/stream" => Task.WhenAll(Write("first\n"), Backend.NeverRespond(context)),
            _ => Write(echo, hasLength: true),
        });

        Task Write(string text, bool hasLength = false)
        {
            response.ContentType ??= "text/html";
            response.ContentLength = hasLength ? System.Text.Encoding.UTF8.GetByteCount(text) : null;
            return response.WriteAsync(text);
        }

        // The cookie "session" has the status with which the authentication service responds.
        Task Verify()
        {
            response.StatusCode = int.TryParse(request.Cookies["session"], out var status) ? status : 302;
            if (request.Cookies["refused"] is { } refused && request.Headers["X-Forwarded-Uri"] == refused)
            {
                response.StatusCode = 403;
            }

            response.Headers.Location = "https://login.test/";
            response.Headers.SetCookie = new([request.Cookies["path"] is null ? "session=renewed" : "session=; Path=/", "other=1"]);
            response.Headers["X-User"] = "ada";
            response.Headers["X-Unlisted"] = "1";
            return request.Cookies["body"] is "none" ? Task.CompletedTask : Write(request.Cookies["body"] is null ? echo : Huge);
        }
    }
}
