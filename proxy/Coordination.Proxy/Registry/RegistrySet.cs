using System.Diagnostics.Metrics;
using System.Net.Security;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>All registries that the proxy follows, beginning with the first one. Each additional registry has its own client.</summary>
internal sealed class RegistrySet : IAsyncDisposable
{
    private readonly List<CoordinationClient> _clients = [];

    public RegistrySet(
        StoreClient store, RegistryNames names, OutgoingTls tls, IOptions<CoordinationProxyOptions> options, ILoggerFactory loggers,
        IMeterFactory meters)
    {
        Names = names;
        var all = new List<ServedRegistry> { new(RegistryNames.First, store.Root, options.Value.RegistryPrefix) };
        foreach (var registry in options.Value.Registries)
        {
            var client = new CoordinationClient(OptionsOf(options.Value, registry, tls.OptionsOf(registry.Name), loggers, meters));
            _clients.Add(client);
            all.Add(new ServedRegistry(registry.Name, client.Root, registry.RegistryPrefix ?? options.Value.RegistryPrefix));
        }

        All = all;
    }

    public IReadOnlyList<ServedRegistry> All { get; }

    /// <summary>Gets the registries in which the proxy keeps reports. It only reads other sites, so no lease spans the link.</summary>
    public IEnumerable<ServedRegistry> Writable => All.Where(registry => !Names.IsSite(registry.Name));

    /// <summary>Gets the names of the registries.</summary>
    public RegistryNames Names { get; }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }
    }

    /// <summary>Returns the client options for a registry.</summary>
    public static CoordinationClientOptions OptionsOf(
        CoordinationProxyOptions first, RegistryOptions registry, SslClientAuthenticationOptions? tls, ILoggerFactory? loggers,
        IMeterFactory? meters)
    {
        var isSameCluster = registry.Coordinators.Count == 0;

        // Another cluster without TLS does not inherit the TLS settings of the first one.
        var isPlain = registry.Tls is null && registry.Coordinators.All(EndpointAddress.IsPlain);
        var client = new CoordinationClientOptions
        {
            Namespace = registry.Namespace,
            UserName = registry.UserName ?? (isSameCluster ? first.UserName : null),
            Password = registry.Password ?? (isSameCluster ? first.Password : null),
            Zone = isSameCluster ? first.Zone : null,
            Tls = isSameCluster ? first.JoinedTls ?? tls : isPlain ? null : tls,
            LoggerFactory = loggers,
            MeterFactory = meters,

            // A frozen member must not hold back a new access rule.
            HasUrgentWatches = true,
        };
        foreach (var coordinator in isSameCluster ? first.Coordinators : registry.Coordinators)
        {
            client.Endpoints.Add(coordinator);
        }

        (registry.ConfigureClient ?? first.ConfigureClient)?.Invoke(client);
        return client;
    }
}
