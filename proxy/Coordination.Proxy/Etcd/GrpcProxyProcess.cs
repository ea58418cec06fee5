using System.Net;
using Coordination.Metrics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>Runs <c>grpc-proxy start</c>: it forwards calls of gRPC to the members of etcd.</summary>
internal static partial class GrpcProxyProcess
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>All flags of etcd's command with their defaults.</summary>
    public static readonly IReadOnlyDictionary<string, string> Flags = new Dictionary<string, string>(EtcdProxyFlags.Shared)
    {
        ["cert"] = string.Empty,
        ["key"] = string.Empty,
        ["cacert"] = string.Empty,
        ["insecure-skip-tls-verify"] = "false",
        ["cert-file"] = string.Empty,
        ["key-file"] = string.Empty,
        ["client-crl-file"] = string.Empty,
        ["auto-tls"] = "false",
        ["namespace"] = string.Empty,
        ["resolver-prefix"] = string.Empty,
        ["resolver-ttl"] = "0",
        ["advertise-client-url"] = "127.0.0.1:23790",
        ["max-concurrent-streams"] = "4294967295",

        // These tune parts that work differently here.
        ["data-dir"] = "default.proxy",
        ["metrics-addr"] = string.Empty,
        ["enable-pprof"] = "false",
        ["debug"] = "false",
        ["listen-cipher-suites"] = string.Empty,
        ["max-send-bytes"] = "0",
        ["max-recv-bytes"] = "0",
        ["experimental-leasing-prefix"] = string.Empty,
        ["experimental-serializable-ordering"] = "false",
        ["experimental-enable-grpc-logging"] = "false",
        ["tls-min-version"] = string.Empty,
        ["tls-max-version"] = string.Empty,
        ["self-signed-cert-validity"] = "1",
        ["endpoints-auto-sync-interval"] = "0s",
        ["dial-keepalive-time"] = "0s",
        ["dial-keepalive-timeout"] = "20s",
        ["permit-without-stream"] = "false",
        ["grpc-keepalive-min-time"] = "5s",
        ["grpc-keepalive-interval"] = "2h",
        ["grpc-keepalive-timeout"] = "20s",
    };

    /// <summary>Flags that the proxy must not ignore, because the user relies on them for access.</summary>
    private static readonly string[] Refused = ["client-crl-file", "auto-tls", "listen-cipher-suites", "experimental-leasing-prefix"];

    public static async Task RunAsync(EtcdProxyFlags flags)
    {
        await using var application = await BuildAsync(flags);
        if (!await application.TryStartAsync())
        {
            return;
        }

        StopLimit.StartOnSignals(EtcdProxyCommand.StopMax);
        LogStarted(application.Logger, flags["listen-addr"]);
        await application.WaitForShutdownAsync();
    }

    /// <summary>Builds the application.</summary>
    /// <exception cref="FormatException">A flag is invalid.</exception>
    public static async Task<WebApplication> BuildAsync(EtcdProxyFlags flags)
    {
        if (Refused.FirstOrDefault(name => flags[name] != Flags[name]) is { } refused)
        {
            throw new FormatException($"--{refused} is not available in this proxy; remove it");
        }

        var address = EtcdProxyCommand.ReadListenAddress(flags);
        var tls = EtcdProxyCommand.FindTls(flags);
        var addresses = await EtcdEndpoints.FindAsync(flags, CancellationToken.None);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        GatewayProcess.AddLogging(builder.Logging);
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = EtcdProxyCommand.DrainTime);
        builder.Services.AddHttpForwarder();
        builder.Services.AddSingleton(services => new EtcdEndpoints(
            addresses, RetryDelay, TimeProvider.System, services.GetRequiredService<ILogger<EtcdEndpoints>>()));
        builder.Services.AddSingleton(services => new EtcdUpstream(
            flags, addresses, services.GetRequiredService<EtcdEndpoints>(), services.GetRequiredService<ILogger<EtcdUpstream>>()));
        builder.Services.AddSingleton(new ProxyMembers(flags, addresses));
        builder.Services.AddHostedService(services => services.GetRequiredService<ProxyMembers>());
        builder.Services.AddSingleton<GrpcProxyHealth>();
        builder.Services.AddSingleton<PrometheusExporter>();
        builder.Services.AddSingleton(services => new GrpcProxy(
            services.GetRequiredService<IHttpForwarder>(), services.GetRequiredService<EtcdUpstream>(),
            services.GetRequiredService<ProxyMembers>(), services.GetRequiredService<GrpcProxyHealth>(),
            services.GetRequiredService<PrometheusExporter>(), flags.Find("namespace") is { } prefix ? new KeyPrefix(prefix) : null));
        var http1 = new Http1Connections();
        builder.WebHost.UseKestrel(kestrel => Configure(kestrel, address, tls, flags, http1));
        LimitedTransport.AddTo(builder.Services);
        builder.Services.AddSingleton<IConnectionListenerFactory>(http1);
        var application = builder.Build();
        EtcdProxyCommand.CheckLoop(address, application.Services.GetRequiredService<EtcdEndpoints>().All);
        application.Run(application.Services.GetRequiredService<GrpcProxy>().ServeAsync);
        return application;
    }

    private static void Configure(
        KestrelServerOptions kestrel, IPEndPoint address, ServerTls? tls, EtcdProxyFlags flags, Http1Connections http1)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.Http2.MaxStreamsPerConnection =
            int.TryParse(flags["max-concurrent-streams"], out var streams) && streams > 0 ? streams : int.MaxValue;
        if (tls is null)
        {
            http1.Listen(kestrel, address);
            return;
        }

        kestrel.Listen(address, listen =>
        {
            listen.Protocols = HttpProtocols.Http1AndHttp2;
            tls.UseOn(listen);
        });
    }

    [LoggerMessage(EventId = 7123, Level = LogLevel.Information, Message = "started gRPC proxy on {Address}")]
    private static partial void LogStarted(ILogger logger, string address);
}
