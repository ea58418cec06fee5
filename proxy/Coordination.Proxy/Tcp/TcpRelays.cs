using Microsoft.Extensions.Options;
using Yarp.ReverseProxy;

namespace Coordination.Proxy;

/// <summary>
/// All TCP ports of the proxy. When the host stops, they accept no more connections, and existing ones have the host's shutdown time to
/// end.
/// </summary>
internal sealed class TcpRelays : IHostedService, IDisposable
{
    /// <summary>The longest time that a timer can measure, 49 days. Longer idle timeouts never expire.</summary>
    private static readonly TimeSpan TimerMax = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly IHostApplicationLifetime _lifetime;
    private CancellationTokenRegistration _stopping;

    public TcpRelays(
        IOptions<CoordinationProxyOptions> options,
        IHostApplicationLifetime lifetime,
        Func<TcpSelection, ITargetSource> targetsOf,
        StoreMembers store,
        TcpMetrics metrics,
        TimeProvider time,
        ILoggerFactory loggers,
        ProxyHeaderReceiver? proxyHeaders = null)
    {
        var log = loggers.CreateLogger<TcpRelay>();
        var accessLog = loggers.CreateLogger(ProxyNames.AccessLog);
        _lifetime = lifetime;
        var idleMax = options.Value.TcpIdleTimeout is { } limit && limit > TimeSpan.Zero && limit <= TimerMax
            ? limit
            : Timeout.InfiniteTimeSpan;
        All =
        [
            .. options.Value.TcpRoutes.Select(route => (route.Listen, To: TcpSelection.Find(route.Service)!)).Select(route => new TcpRelay(
                new RelayListener(route.Listen, route.To.Service, idleMax)
                {
                    SilenceMax = options.Value.UpstreamSilenceTimeout,
                    ProxyHeaders = proxyHeaders,
                },
                targetsOf(route.To), metrics, time, log, accessLog)),

            // Watches can be idle for any time.
            .. options.Value.StoreListen.Select(endPoint => new TcpRelay(
                new RelayListener(endPoint, null, Timeout.InfiniteTimeSpan) { SilenceMax = options.Value.UpstreamSilenceTimeout },
                store, metrics, time, log, accessLog)),
        ];
    }

    /// <summary>Gets the TCP ports.</summary>
    public IReadOnlyList<TcpRelay> All { get; }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var relay in All)
        {
            relay.Start();
        }

        _stopping = _lifetime.ApplicationStopping.Register(() =>
        {
            foreach (var relay in All)
            {
                relay.StopAccepting();
            }
        });
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(All.Select(relay => relay.DrainAsync(cancellationToken)));

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Dispose();
        foreach (var relay in All)
        {
            relay.Dispose();
        }
    }
}
