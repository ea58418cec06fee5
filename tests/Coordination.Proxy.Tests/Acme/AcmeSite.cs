using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>The document, the key file and the proxies of one test. Each site has its own keys in the store.</summary>
internal sealed class AcmeSite : IAsyncDisposable
{
    private static readonly Uri AnyHttp = new("http://127.0.0.1:0");
    private static readonly Uri AnyHttps = new("https://127.0.0.1:0");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("acme-site-");
    private readonly string _name = $"site-{Guid.NewGuid():n}";
    private readonly List<TestProxy> _proxies = [];
    private readonly TestStore _store;
    private readonly string _directory;
    private readonly string _authorityFile;

    public AcmeSite(TestStore store, string directory, string authorityFile)
    {
        (_store, _directory, _authorityFile) = (store, directory, authorityFile);
        File.WriteAllText(KeyFile, NewKey());
    }

    public string KeyFile => PathOf("keys");

    public string Prefix => $"services-certificates/{_name}/";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static string NewKey() => $"{RandomNumberGenerator.GetHexString(64)}\n";

    public string PathOf(string file) => Path.Combine(_folder.FullName, file);

    /// <summary>Publishes a document. The arguments are JSON: the hosts, and more members of <c>certificates</c>.</summary>
    public Task Publish(string hosts, string more = "\"acceptTerms\": true") =>
        new ConfigurationDocument(_store.Client.Root, $"config/{_name}").PublishAsync(
            $$"""{ "certificates": { "authority": "{{_directory}}", "hosts": [{{hosts}}], {{more}} } }""", Token);

    /// <summary>Starts a proxy with an HTTP port and a TLS port; 0 for any free one.</summary>
    public async Task<TestProxy> Start(int httpPort = 0, int tlsPort = 0, Action<ProxySettings>? configure = null)
    {
        var proxy = await TestProxy.StartAsync(_store.Url, settings =>
        {
            settings.Listen = [new UriBuilder(AnyHttp) { Port = httpPort }.Uri, new UriBuilder(AnyHttps) { Port = tlsPort }.Uri];
            (settings.SecretKeyFile, settings.AcmeAuthorityFile, settings.Proxy.ConfigurationName) = (KeyFile, _authorityFile, _name);
            configure?.Invoke(settings);
        });
        _proxies.Add(proxy);
        return proxy;
    }

    public async Task Stop(TestProxy proxy)
    {
        _proxies.Remove(proxy);
        await proxy.Stop();
        await proxy.DisposeAsync();
    }

    public async Task<StoredCertificate> Read(string host) =>
        (await _store.Client.KeyValues.GetAsync($"{Prefix}hosts/{host}", cancellationToken: Token)).KeyValue is { } key
            ? StoredCertificate.Read(key.Value.Bytes.Span)
            : StoredCertificate.Empty;

    public Task<StoredCertificate> Until(string host, Func<StoredCertificate, bool> isWanted) =>
        Eventually.Returns(() => Read(host), isWanted, options: new WaitOptions { Limit = TimeSpan.FromMinutes(1) });

    /// <summary>Moves the stored times of a renewal and of a pause into the past, instead of waiting for them.</summary>
    public async Task MakeDue(string host)
    {
        var (record, past) = (await Read(host), DateTimeOffset.UtcNow.AddSeconds(-1));
        record = record with
        {
            Certificate = record.Certificate is { } issued ? issued with { RenewAt = past } : null,
            Failure = record.Failure is { } failure ? failure with { RetryAt = past } : null,
        };
        await _store.Client.KeyValues.PutAsync(
            $"{Prefix}hosts/{host}", JsonSerializer.Serialize(record, CertificateJson.Default.StoredCertificate), cancellationToken: Token);
    }

    /// <summary>Waits until a proxy has a certificate that the root has signed, and returns its serial number.</summary>
    public static Task<string> UntilServed(
        TestProxy proxy, string host, X509Certificate2 root, string? replaced = null) => Eventually.Returns(
        () => Handshake(new Uri(proxy.SecureUrl).Port, host, root), serial => serial != replaced,
        () => JsonSerializer.Serialize(proxy.Services.GetRequiredService<CertificateStatus>().Report()),
        new WaitOptions { Limit = TimeSpan.FromMinutes(1), IsTransient = IsRefusal });

    public static bool IsRefusal(Exception failure) => failure is IOException or AuthenticationException;

    /// <summary>Verifies the certificate of a host as a browser does, and returns its serial number.</summary>
    public static async Task<string> Handshake(
        int port, string host, X509Certificate2 root, string protocol = "http/1.1", bool sendsRequest = false)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, port, Token);
        await using var stream = new SslStream(new NetworkStream(socket));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            AllowTlsResume = false,
            ApplicationProtocols = [new SslApplicationProtocol(protocol)],
            CertificateChainPolicy = CertificateTrust.PolicyFor([root], CertificateTrust.ServerAuthentication),
        };
        await stream.AuthenticateAsClientAsync(options, Token);
        if (sendsRequest)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n"), Token);
            using var reader = new StreamReader(stream, leaveOpen: true);
            Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Token));
        }

        return stream.RemoteCertificate!.GetSerialNumberString();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies.ToList())
        {
            await Stop(proxy);
        }

        _folder.Delete(recursive: true);
    }
}
