using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Server.Tests.Listening.Hosting;
using Coordination.Server.Tls;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Tls;

/// <summary>A port with TLS and an authority for its certificates, and clients of it.</summary>
internal sealed class SecuredPort : IAsyncDisposable
{
    private readonly Meter _meter;
    private readonly LoggerFactory _loggers;
    private readonly PortHost _host;

    private SecuredPort(TestCertificateAuthority authority, LoggerFactory loggers, CapturedLogs logs, PortHost host, Meter meter)
    {
        Authority = authority;
        _loggers = loggers;
        Logs = logs;
        _host = host;
        _meter = meter;
    }

    public TestCertificateAuthority Authority { get; }

    /// <summary>The connections that were rejected.</summary>
    public CapturedLogs Logs { get; }

    public PortHost Host => _host;

    public required PortTls Tls { get; init; }

    public Uri Url => new($"https://{_host.EndPoint}");

    /// <summary>Starts a port with the certificate "server".</summary>
    /// <param name="configure">Changes the settings.</param>
    /// <param name="isForMembers">Whether it is a peer port.</param>
    /// <param name="servesPlain">Whether it also serves http.</param>
    /// <param name="time">The clock that limits handshakes; null for the real one.</param>
    public static async Task<SecuredPort> StartAsync(
        Func<TlsOptions, TestCertificateAuthority, TlsOptions>? configure = null, bool isForMembers = false, bool servesPlain = false,
        TimeProvider? time = null, Action<IServiceCollection>? services = null)
    {
        var authority = new TestCertificateAuthority();
        var server = authority.IssueServer();
        var options = new TlsOptions { CertificateFile = server.CertificateFile, KeyFile = server.KeyFile };
        options = configure?.Invoke(options, authority) ?? options;
        var logs = new CapturedLogs();
        var loggers = new LoggerFactory([logs]);
        var meter = new Meter("test");
        var rejections = new TlsRejections(
            isForMembers ? "peer" : "client", meter.CreateCounter<long>("rejected"), TimeProvider.System,
            loggers.CreateLogger<TlsRejections>());
        var tls = new PortTls(options, new PortCertificates(options, TlsFlags.Client), rejections, isForMembers);
        var host = await PortHost.StartAsync(new PortHost.Setup { Tls = tls, ServesPlain = servesPlain, Time = time, Services = services });
        return new SecuredPort(authority, loggers, logs, host, meter) { Tls = tls };
    }

    /// <summary>A client that trusts the authority. Each of its requests opens a connection unless it is HTTP/2.</summary>
    public HttpClient CreateClient(
        Version version, TestCertificate? certificate = null, Action<SslClientAuthenticationOptions>? configure = null)
    {
        var options = Authority.ClientOptions(certificate);
        configure?.Invoke(options);
        return new HttpClient(new SocketsHttpHandler { SslOptions = options, PooledConnectionLifetime = TimeSpan.Zero })
        {
            BaseAddress = Url,
            DefaultRequestVersion = version,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = TimeSpan.FromSeconds(60),
        };
    }

    /// <summary>Asks for the user, and returns what the port has logged when it rejects the client, which tries it several times.</summary>
    public async Task<string> FindRejectionAsync(TestCertificate? certificate, Action<SslClientAuthenticationOptions>? configure = null)
    {
        using var client = CreateClient(HttpVersion.Version11, certificate, configure);
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => client.GetStringAsync("/user", TestContext.Current.CancellationToken));
        await Eventually.Holds(() => Logs.Warnings.Count > 0);
        return Logs.Warnings.First();
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        _loggers.Dispose();
        _meter.Dispose();
        Authority.Dispose();
    }
}
