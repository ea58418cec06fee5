using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Proxy.Tests.Tls;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>
/// Let's Encrypt's test authority, with a DNS server that resolves every name to 127.0.0.1. Proxies reach it through a relay, which records
/// requests and adds what Debian's version lacks: renewal information, rate limits and outages.
/// </summary>
public sealed class Pebble : IAsyncLifetime
{
    public const string NewOrder = "/order-plz";
    public const string Finalization = "/finalize-order/";
    public const string ExternalKey = "c2VjcmV0LW9mLXRoZS10ZXN0LWF1dGhvcml0eS0wMTIzNDU2Nzg5";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pebble-");
    private readonly TestAuthority _tls = new();
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private readonly List<IAsyncDisposable> _servers = [];
    private readonly ConcurrentQueue<(string Path, string Payload)> _accepted = new();
    private HttpClient _client = null!;
    private Backend _relay = null!;

    /// <summary>Gets the port at which the authority validates HTTP-01.</summary>
    public int HttpPort { get; init; } = ReservedPorts.Next();

    /// <summary>Gets the port at which the authority validates TLS-ALPN-01.</summary>
    public int TlsPort { get; } = ReservedPorts.Next();

    public TimeSpan Lifetime { get; init; } = TimeSpan.FromDays(90);

    public bool RequiresExternalAccount { get; init; }

    public bool ReusesAuthorizations { get; init; } = true;

    public string DirectoryUrl => $"https://{_relay.HostText}/dir";

    /// <summary>Gets the file for <c>--acme-ca</c>.</summary>
    public string AuthorityFile => _tls.AuthorityFile;

    /// <summary>Gets the root of the issued certificates.</summary>
    public X509Certificate2 Root { get; private set; } = null!;

    /// <summary>Gets or sets a function that may respond instead of the authority, and returns whether it did.</summary>
    public Func<HttpContext, Task<bool>>? Intercept { get; set; }

    /// <summary>Gets or sets a function that runs after the authority has accepted a request, before the response is sent.</summary>
    public Func<HttpContext, Task>? Accepted { get; set; }

    public bool OffersRenewalInfo { get; set; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Returns the payloads of the accepted requests whose path has a prefix.</summary>
    public string[] PayloadsOf(string path) =>
        [.. _accepted.Where(request => request.Path.StartsWith(path, StringComparison.Ordinal)).Select(request => request.Payload)];

    /// <summary>Forgets the requests and functions of the previous test.</summary>
    public void Reset()
    {
        (Intercept, Accepted, OffersRenewalInfo) = (null, null, false);
        _accepted.Clear();
    }

    public async ValueTask InitializeAsync()
    {
        var (files, dns) = (_tls.Issue("pebble", "127.0.0.1"), $"127.0.0.1:{ReservedPorts.Next()}");
        var settings = new
        {
            listenAddress = $"127.0.0.1:{_ports.Client}",
            managementListenAddress = $"127.0.0.1:{_ports.Peer}",
            certificate = files.CertificateFile,
            privateKey = files.KeyFile,
            httpPort = HttpPort,
            tlsPort = TlsPort,
            certificateValidityPeriod = (long)Lifetime.TotalSeconds,
            externalAccountBindingRequired = RequiresExternalAccount,
            externalAccountMACKeys = new { team = ExternalKey },
        };
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "pebble.json"), JsonSerializer.Serialize(new { pebble = settings }), Token);
        var resolver = ServerProcess.Start(
            new ServerCommand(await DebianPackage.Require("pebble", "pebble-challtestsrv", Token)), _folder,
            [$"-dns01={dns}", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=", $"-management=127.0.0.1:{ReservedPorts.Next()}"]);
        var command = new ServerCommand(await DebianPackage.Require("pebble", "pebble", Token))
        {
            Runner = ["env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=15", $"PEBBLE_AUTHZREUSE={(ReusesAuthorizations ? 50 : 0)}"],
        };
        var pebble = ServerProcess.Start(command, _folder, ["-config=pebble.json", "-strict", $"-dnsserver={dns}"]);
        _servers.AddRange(resolver, pebble);
        _client = new HttpClient(new SocketsHttpHandler { SslOptions = TlsClient.Options(_tls, null) });
        await Eventually.Succeeds(
            async () =>
            {
                Root = X509Certificate2.CreateFromPem(
                    await _client.GetStringAsync(new Uri($"https://127.0.0.1:{_ports.Peer}/roots/0"), Token));
                await _client.GetStringAsync(new Uri($"https://127.0.0.1:{_ports.Client}/dir"), Token);
            },
            WaitOptions.Despite<HttpRequestException>(), () => pebble.Output);
        await Eventually.Holds(
            () => resolver.Output.Contains("Starting challenge servers", StringComparison.Ordinal), () => resolver.Output);
        var own = PemFiles.ReadCertificate(files.CertificateFile!, files.KeyFile).Leaf;
        _servers.Add(_relay = await Backend.StartAsync("relay", RelayAsync, listen => listen.UseHttps(own)));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        _client?.Dispose();
        _tls.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task RelayAsync(HttpContext context)
    {
        if (Intercept is { } intercept && await intercept(context))
        {
            return;
        }

        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        using var request = new HttpRequestMessage(
            new HttpMethod(context.Request.Method), $"https://127.0.0.1:{_ports.Client}{context.Request.Path}");

        // Pebble builds its URLs from the host, so they lead to the relay.
        request.Headers.Host = context.Request.Host.Value;
        request.Headers.TryAddWithoutValidation("User-Agent", context.Request.Headers.UserAgent.ToString());
        if (body.Length > 0)
        {
            request.Content = new ByteArrayContent(body.ToArray());
            request.Content.Headers.TryAddWithoutValidation("Content-Type", context.Request.ContentType);
        }

        using var response = await _client.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode && body.Length > 0)
        {
            var payload = System.Buffers.Text.Base64Url.DecodeFromChars((string)JsonNode.Parse(body.ToArray())!["payload"]!);
            _accepted.Enqueue((context.Request.Path, System.Text.Encoding.UTF8.GetString(payload)));
            await (Accepted?.Invoke(context) ?? Task.CompletedTask);
        }

        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.Where(header => header.Key is "Replay-Nonce" or "Location" or "Retry-After"))
        {
            context.Response.Headers[name] = values.First();
        }

        var isExtended = OffersRenewalInfo && context.Request.Path == "/dir";
        await context.Response.WriteAsync(isExtended ? $$"""{"renewalInfo":"https://{{_relay.HostText}}/ari",{{text[1..]}}""" : text);
    }
}
