using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Coordination.Site.Tests.Deployment;

/// <summary>Pebble, which issues the proxy's certificate, with a DNS server that resolves every name to 127.0.0.1.</summary>
internal sealed class AcmeAuthority(DirectoryInfo folder) : IAsyncDisposable
{
    private readonly TestCertificateAuthority _tls = new();
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private readonly Service _pebble = new("pebble", folder);
    private readonly Service _dns = new("pebble-dns", folder);

    public string DirectoryUrl => $"https://127.0.0.1:{_ports.Client}/dir";

    /// <summary>Gets the URL of the proxy for plain HTTP.</summary>
    public Uri Http { get; } = new($"http://127.0.0.1:{ReservedPorts.Next()}");

    /// <summary>Gets the URL of the proxy for HTTPS.</summary>
    public Uri Https { get; } = new($"https://127.0.0.1:{ReservedPorts.Next()}");

    /// <summary>Gets the options of a client that trusts only the issued certificates.</summary>
    public SslClientAuthenticationOptions Trust { get; } = new();

    /// <summary>Starts the authority, and returns the flags with which a proxy uses it.</summary>
    public async Task<string[]> Start()
    {
        var (token, own, dns) = (TestContext.Current.CancellationToken, _tls.IssueServer(), $"127.0.0.1:{ReservedPorts.Next()}");
        var pebble = new
        {
            listenAddress = $"127.0.0.1:{_ports.Client}",
            managementListenAddress = $"127.0.0.1:{_ports.Peer}",
            certificate = own.CertificateFile,
            privateKey = own.KeyFile,
            httpPort = Http.Port,
            tlsPort = Https.Port,
        };
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "pebble.json"), JsonSerializer.Serialize(new { pebble }), token);
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "secret.keys"), RandomNumberGenerator.GetHexString(64), token);
        _dns.Start(
            new ServerCommand(await DebianPackage.Require("pebble", "pebble-challtestsrv", token)),
            [$"-dns01={dns}", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=", $"-management=127.0.0.1:{ReservedPorts.Next()}"]);
        _pebble.Start(
            new ServerCommand(await DebianPackage.Require("pebble", "pebble", token)) { Runner = ["env", "PEBBLE_VA_NOSLEEP=1"] },
            ["-config=pebble.json", $"-dnsserver={dns}"]);

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = _tls.ClientOptions() });
        var root = await Eventually.Returns(
            () => http.GetStringAsync(new Uri($"https://127.0.0.1:{_ports.Peer}/roots/0"), token), static _ => true, () => _pebble.Log,
            WaitOptions.Despite<HttpRequestException>());
        Trust.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509Certificate2.CreateFromPem(root) },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        return [$"--listen={Http},{Https}", "--secret-key-file=secret.keys", $"--acme-ca={_tls.CertificateFile}"];
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_pebble.Kill(), _dns.Kill());
        _tls.Dispose();
    }
}
