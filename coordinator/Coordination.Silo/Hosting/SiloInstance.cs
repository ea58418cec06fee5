using System.Net;
using Coordination.Silo.Clustering;
using Coordination.Silo.Connections;
using Coordination.Silo.Gateway;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Silo.Hosting;

/// <summary>
/// One silo with its own generic host. <see cref="SiloHost"/> owns it and starts and stops it. Grains can be called on any thread.
/// </summary>
internal sealed class SiloInstance : IAsyncDisposable
{
    private readonly IHost _host;
    private readonly FatalErrorSignal _fatal;
    private readonly SeverableTable _table;
    private readonly TimeSpan _stopTimeout;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _givenUp = new();
    private Task _started = Task.CompletedTask;

    private SiloInstance(IHost host, FatalErrorSignal fatal, SeverableTable table, SiloAddress address, SiloDependencies node)
    {
        _host = host;
        _fatal = fatal;
        _table = table;
        _stopTimeout = node.Options.StopTimeout;
        _time = node.Time;
        Address = address;
        Grains = host.Services.GetRequiredService<IGrainFactory>();
    }

    /// <summary>Gets the silo's address, which is unique because it contains the generation.</summary>
    public SiloAddress Address { get; }

    /// <summary>Gets the factory for references to grains on any silo.</summary>
    public IGrainFactory Grains { get; }

    /// <summary>Gets a task that completes when the silo has a fatal error.</summary>
    public Task Fatal => _fatal.Raised;

    /// <summary>Builds a silo without starting it.</summary>
    /// <param name="node">The node's services for the silo.</param>
    /// <param name="generation">The silo's generation.</param>
    /// <param name="nodeIsStopping">Cancelled when the node begins to stop. The silo's log messages are dropped from then on.</param>
    public static SiloInstance Build(SiloDependencies node, int generation, CancellationToken nodeIsStopping)
    {
        var details = new SiloDetails(node.Options, generation);
        var fatal = new FatalErrorSignal(node.Logger);
        var table = new SeverableTable(node.Table, node.Time);

        // An empty builder reads no environment variables or files, which could change the silo's settings.
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(new NodeLogs(node.Logs, nodeIsStopping));
        Quieten(builder.Logging);
        builder.Services.AddSingleton<IHostLifetime, InertLifetime>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.UseOrleans(silo =>
        {
            Configure(silo, node.Options, details);
            silo.Services.AddSingleton<ILocalSiloDetails>(details);
            silo.Services.AddSingleton<SiloLifecycleSubject, SiloLifecycle>();
            silo.Services.AddSingleton<IFatalErrorHandler>(fatal);
            silo.Services.AddSingleton<IMembershipTable>(new MembershipTable(table, details.ClusterId));
            ReplicaGrains.AddTo(silo, _ => node.Hosting, node.Time);
            if (node.Options.Connections is { } connections)
            {
                ListenThrough(silo.Services, new Listeners(connections, node.Options.Gateway?.Connections));
            }

            if (node.Options.Gateway is { } gateway)
            {
                var guard = new GatewayGuard(new ClientMessages(details.GatewayAddress, gateway.MessageBytesMax), node.Logger);
                silo.Services.AddSingleton<IIncomingGrainCallFilter>(guard);
                silo.Configure<SiloConnectionOptions>(all => all.ConfigureGatewayInboundConnection(
                    inbound => inbound.Use(next => connection => guard.ServeAsync(connection, next))));
            }

            node.Options.Extend?.Invoke(silo);
        });
        return new SiloInstance(builder.Build(), fatal, table, details.SiloAddress, node);
    }

    /// <summary>Joins the cluster. Completes when grains on other silos can be called. Call it once.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _givenUp.Token);
        _started = _host.StartAsync(either.Token);
        await _started;
    }

    /// <summary>
    /// Stops gracefully: pending calls complete, and other silos are notified. After <see cref="SiloHostOptions.StopTimeout"/> it continues
    /// like <see cref="KillAsync"/>.
    /// </summary>
    public async Task StopAsync()
    {
        using var patience = new CancellationTokenSource(_stopTimeout, _time);
        await using var end = patience.Token.Register(_table.Sever);
        await _host.StopAsync(patience.Token);
    }

    /// <summary>Stops immediately without notifying other silos. Cancels a pending start.</summary>
    public async Task KillAsync()
    {
        await _givenUp.CancelAsync();
        _table.Sever();
        await _started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_started.IsCompletedSuccessfully)
        {
            await ((SiloLifecycle)_host.Services.GetRequiredService<SiloLifecycleSubject>()).AllowStopAsync();
        }

        await _host.StopAsync(new CancellationToken(canceled: true));
    }

    /// <inheritdoc/>
    /// <remarks>Call it only after the silo has stopped: running parts of Orleans fail when their services are disposed.</remarks>
    public async ValueTask DisposeAsync()
    {
        if (_host is IAsyncDisposable disposable)
        {
            await disposable.DisposeAsync();
        }
        else
        {
            _host.Dispose();
        }

        _givenUp.Dispose();
        _table.Dispose();
    }

    /// <summary>Reduces Orleans' log to messages that an operator should see.</summary>
    private static void Quieten(ILoggingBuilder logs) => logs
        .AddFilter("Orleans", LogLevel.Warning)
        .AddFilter("Polly", LogLevel.Warning)

        // Warns at each start that server garbage collection is off, which is intended, and at each requested stop.
        .AddFilter("Orleans.Runtime.Silo", LogLevel.Error)

        // Logs an error for each call to a silo that is down. The caller gets an exception for it.
        .AddFilter("Orleans.Messaging", LogLevel.Critical)

        // Warn of each failed probe and connection while a member is down. The node reports that once.
        .AddFilter("Orleans.Runtime.MembershipService.SiloHealthMonitor", LogLevel.Error)
        .AddFilter("Orleans.Runtime.Messaging.Connection", LogLevel.Error)

        // Its first check always warns, because it measures from the start of the machine instead of the previous check.
        .AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error);

    private static void Configure(ISiloBuilder silo, SiloHostOptions options, SiloDetails details)
    {
        silo.Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (details.ClusterId, details.ClusterId));
        silo.Configure<SiloOptions>(self => self.SiloName = details.Name);
        silo.Configure<EndpointOptions>(endpoint =>
        {
            endpoint.AdvertisedIPAddress = options.AdvertisedEndPoint.Address;
            endpoint.SiloPort = options.AdvertisedEndPoint.Port;
            endpoint.GatewayPort = options.Gateway?.Port ?? 0;
            endpoint.GatewayListeningEndpoint = options.Gateway is null ? null : Listeners.GatewayEndPoint;
            endpoint.SiloListeningEndpoint = options.AdvertisedEndPoint;
        });
        silo.Configure<SiloMessagingOptions>(messaging =>
        {
            messaging.ResponseTimeout = options.CallTimeout;
            messaging.SystemResponseTimeout = options.CallTimeout;

            // The time for clients to choose another gateway. The default of 5 seconds would delay each stop.
            messaging.ClientGatewayShutdownNotificationTimeout = TimeSpan.FromMilliseconds(200);
        });
        silo.Configure<ConnectionOptions>(connection => connection.OpenConnectionTimeout = options.ConnectTimeout);
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = options.ProbePeriod;
            membership.MaxJoinAttemptTime = options.StartTimeout;
            membership.IAmAliveTablePublishTimeout = options.SignOfLifePeriod;
            membership.TableRefreshTimeout = options.TableRefreshPeriod;
        });

        // The default allocates a cache for a million addresses at the start, about 20 MiB.
        silo.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = options.CachedAddressesMax);

        // Silos publish their load for load-based placement, which is not used here.
        silo.Configure<DeploymentLoadPublisherOptions>(load => load.DeploymentLoadPublisherRefreshTime = TimeSpan.FromMinutes(1));
    }

    /// <summary>
    /// Replaces Orleans' listeners by the node's connections. Orleans registers them under internal keys, so all keyed listeners are
    /// replaced.
    /// </summary>
    private static void ListenThrough(IServiceCollection services, Listeners connections)
    {
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i] is { IsKeyedService: true } service && service.ServiceType == typeof(IConnectionListenerFactory))
            {
                services[i] = ServiceDescriptor.KeyedSingleton<IConnectionListenerFactory>(service.ServiceKey, connections);
            }
        }
    }

    /// <summary>Binds the silo and its gateway, which Orleans tells apart only by their end points.</summary>
    private sealed class Listeners(SiloConnections silos, SiloConnections? clients) : IConnectionListenerFactory
    {
        /// <summary>Gets a placeholder, since the node has bound the ports.</summary>
        public static IPEndPoint GatewayEndPoint { get; } = new(IPAddress.None, 1);

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
            (clients is not null && GatewayEndPoint.Equals(endpoint) ? clients : silos).BindAsync(endpoint, cancellationToken);
    }
}
