using Coordination.Metrics;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Builds the web application of the program.</summary>
internal static class ProxyApplication
{
    /// <param name="settings">The settings.</param>
    /// <param name="configure">Changes the builder; null for no changes.</param>
    public static WebApplication Build(ProxySettings settings, Action<WebApplicationBuilder>? configure = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "coordination-proxy" });
        AddLogging(builder.Logging, settings);
        builder.Services.AddRouting();
        builder.Services.AddSingleton(settings);
        var tls = new ServerTls(
            settings.TlsCertificates.Select(static files => (files.CertificateFile!, files.KeyFile)), settings.TlsClientAuthorityFile);
        builder.Services.AddSingleton(tls);

        TraceExport.AddTo(builder, settings);

        // Hosted services start in this order. Discovery can take seconds, and /admin and /metrics must respond during that time.
        builder.Services.AddMetrics();
        builder.Services.AddSingleton<PrometheusExporter>();
        builder.Services.AddSingleton<ProxyLifetime>();
        builder.Services.AddSingleton<IHostLifetime>(services => services.GetRequiredService<ProxyLifetime>());
        builder.Services.AddSingleton<AdminServer>();
        builder.Services.AddHostedService(services => services.GetRequiredService<AdminServer>());
        builder.Services.AddTransient<IOptionsFactory<CoordinationProxyOptions>, ProxyOptionsFactory>();
        builder.Services.AddCoordinationProxy(static _ => { });
        builder.Services.AddSingleton<EdgeErrorResponses>();
        AcmeService.AddTo(builder.Services, settings);
        if (settings.Identity is not null)
        {
            builder.Services.AddHostedService<IdentityKeeper>();
        }

        // YARP registers authorization, and ASP.NET Core would then add its middleware. No route of the program has a policy.
        builder.Services.RemoveAll<IAuthorizationHandlerProvider>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = settings.DrainTime);
        builder.WebHost.UseKestrel(kestrel => Configure(kestrel, settings, tls));
        LimitedTransport.AddTo(builder.Services);
        builder.Services.Configure<SocketTransportOptions>(static sockets =>
        {
            sockets.CreateBoundListenSocket = SharedSockets.BindTcp;

            // Saves a system call for each request. An idle connection keeps a buffer of 4 KiB.
            sockets.WaitForDataBeforeAllocatingBuffer = false;
        });
        if (settings.ProxyProtocolFrom.Count > 0)
        {
            builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<ProxyHeaderReceiver>(
                services, settings.ProxyProtocolFrom, settings.ProxyProtocolPorts));
        }

        if (settings.Listen.Count + settings.ListenHttp2.Count == 0)
        {
            builder.Services.AddSingleton<IServer, IdleServer>();
        }

        configure?.Invoke(builder);
        var application = builder.Build();
        if (settings.TakeoverSocket is not null)
        {
            application.Use(application.Services.GetRequiredService<ProxyLifetime>().CloseIfReplacedAsync);
        }

        if (settings.ProxyProtocolFrom.Count > 0)
        {
            application.Use(ProxyHeaderReceiver.SetSchemeAsync);
        }

        AcmeService.UseChallenges(application);
        var edge = application.Services.GetRequiredService<EdgeErrorResponses>();
        application.Use(edge.CheckAsync);
        application.UseRouting();
        application.Use(edge.InvokeAsync);
        application.MapCoordinationProxy();
        return application;
    }

    private static void AddLogging(ILoggingBuilder logging, ProxySettings settings)
    {
        var level = settings.LogLevel;
        logging.SetMinimumLevel(level);
        var library = level <= LogLevel.Debug ? level : (LogLevel)Math.Max((int)level, (int)LogLevel.Warning);
        logging.AddFilter("Microsoft", library);
        logging.AddFilter("Grpc", library);

        // The access log has one line for each request. If this category is enabled at any level, ASP.NET Core creates an activity and a
        // logging scope for each request.
        logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", level <= LogLevel.Debug ? level : LogLevel.None);

        // YARP would log each request and several lines for each failure; the access log covers them.
        logging.AddFilter("Yarp", (LogLevel)Math.Max((int)library, (int)LogLevel.Error));

        logging.AddFilter(ProxyNames.AccessLog, settings.AccessLog ? LogLevel.Information : LogLevel.None);

        // The program prints start errors itself, as one sentence.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        logging.AddConsole(console => console.FormatterName = LineFormatter.FormatterName);
        logging.Services.AddSingleton<ConsoleFormatter, LineFormatter>();
    }

    private static void Configure(KestrelServerOptions kestrel, ProxySettings settings, ServerTls tls)
    {
        kestrel.AddServerHeader = false;

        // The service limits the size of request bodies, not the proxy.
        kestrel.Limits.MaxRequestBodySize = null;

        // Bodies may pause. The idle timeout of the service applies.
        kestrel.Limits.MinRequestBodyDataRate = null;
        EdgeLimits.Set(kestrel.Limits, settings);
        if (kestrel.ApplicationServices.GetService<ProxyHeaderReceiver>() is { } proxyHeaders)
        {
            kestrel.ConfigureEndpointDefaults(listen => listen.Use(next => connection => proxyHeaders.InvokeAsync(connection, next)));
        }

        foreach (var url in settings.Listen)
        {
            ListenAddress.Listen(
                kestrel, url, HttpProtocols.Http1, tls, settings.Http3,
                static listen => listen.Use(static next => connection => MissingLength.InvokeAsync(connection, next)));
        }

        foreach (var url in settings.ListenHttp2)
        {
            ListenAddress.Listen(kestrel, url, HttpProtocols.Http2, tls);
        }
    }
}
