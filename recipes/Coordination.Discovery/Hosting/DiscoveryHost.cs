using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Discovery;

/// <summary>Runs those of DNS, lists and Consul's API that have an address to listen on, in a member or in the proxy.</summary>
/// <param name="options">The options.</param>
/// <param name="source">The program's copy of the registry.</param>
/// <param name="createConsul">Creates Consul's API with the users of the program.</param>
/// <param name="services">Has the clock, the meters and the loggers.</param>
internal sealed class DiscoveryHost(
    DiscoveryHostOptions options, RegistrySource source, Func<BackgroundService> createConsul, IServiceProvider services)
    : IHostedService, IDisposable
{
    private DnsServer? _dns;
    private PlainHttpServer? _lists;
    private BackgroundService? _consul;

    /// <summary>Gets the addresses of DNS with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> DnsEndPoints => _dns?.EndPoints ?? [];

    /// <summary>Gets the addresses of the lists with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> ListsEndPoints => _lists?.EndPoints ?? [];

    /// <inheritdoc/>
    /// <exception cref="IOException">An address cannot be used.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var loggers = services.GetRequiredService<ILoggerFactory>();
        if (options.Dns.Listen.Count > 0)
        {
            _dns = new DnsServer(
                options.Dns with { Datacenter = options.ConsulDatacenter }, source, services.GetRequiredService<TimeProvider>(),
                services.GetRequiredService<IMeterFactory>(), loggers.CreateLogger<DnsServer>());
        }

        if (options.ListsListen.Count > 0)
        {
            _lists = await ListServer.StartAsync(options.ListsListen, source, loggers, cancellationToken, services.GetService<HttpGuard>())
                .ConfigureAwait(false);
        }

        if (options.ConsulListen.Count > 0)
        {
            _consul = createConsul();
            await _consul.StartAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_consul is not null)
        {
            await _consul.StopAsync(cancellationToken).ConfigureAwait(false);
        }

        if (Interlocked.Exchange(ref _lists, null) is { } lists)
        {
            await lists.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _consul?.Dispose();
        _dns?.Dispose();
    }
}
