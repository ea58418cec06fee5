using System.Diagnostics;
using Coordination.Metrics;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Coordination.Proxy;

/// <summary>
/// The program's second web application. It has its own ports, so that clients of the proxy cannot read its internal state. It runs as long
/// as the first one.
/// </summary>
internal sealed class AdminServer(
    ProxySettings settings, AdminView view, ProxyLifetime lifetime, PrometheusExporter exporter, ServerTls tls,
    ProxyHeaderReceiver? proxyHeaders = null) : IHostedService, IAsyncDisposable
{
    private WebApplication? _application;

    /// <summary>Gets the URLs that it listens on, with the actual ports.</summary>
    public IReadOnlyCollection<string> Urls => [.. _application?.Urls ?? []];

    /// <summary>Gets the services of the application; null if there are no admin ports.</summary>
    public IServiceProvider? Services => _application?.Services;

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (settings.Admin.Count == 0)
        {
            return;
        }

        exporter.KeepOnly(ProxyMetrics.Service, service => service.Length == 0 || view.HasService(service)
            || settings.Proxy.TcpRoutes.Any(route => TcpSelection.Find(route.Service)?.Service == service));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRouting();

        // A separate source keeps requests to this application out of the traces.
        builder.Services.AddSingleton(new ActivitySource("Coordination.Proxy.Admin"));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            if (proxyHeaders is not null)
            {
                kestrel.ConfigureEndpointDefaults(listen => listen.Use(next => connection => proxyHeaders.SkipAsync(connection, next)));
            }

            foreach (var url in settings.Admin)
            {
                ListenAddress.Listen(kestrel, url, HttpProtocols.Http1, tls);
            }
        });
        if (settings.TakeoverSocket is not null)
        {
            // This transport accepts nothing before the takeover, so /readyz of a starting process stays hidden from load balancers.
            LimitedTransport.AddTo(builder.Services, new ConnectionPlaces(int.MaxValue));
            builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.CreateBoundListenSocket = SharedSockets.BindTcp);
        }

        _application = builder.Build();
        _application.Use(lifetime.CloseIfReplacedAsync);
        _application.UseRouting();
        AdminEndpoints.MapReport(_application, view);
        AdminEndpoints.MapMetrics(_application, exporter);
        AdminEndpoints.MapReadiness(_application, view, lifetime);
        await _application.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => _application?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _application?.DisposeAsync() ?? ValueTask.CompletedTask;
}
