using Coordination.Api.Admission;
using Coordination.Discovery;
using Coordination.Partitioning.Memory;

namespace Coordination.Server.Discovery;

/// <summary>Registers what offers services to programs without a library. Each part is off until its setting turns it on.</summary>
internal static class DiscoveryHosting
{
    /// <summary>Adds the services. A witness has none, because it has no data.</summary>
    public static void AddDiscovery(this IServiceCollection services, NodeOptions options)
    {
        if (options.IsWitness || !GetUsedSettings(options).Any())
        {
            return;
        }

        services.AddSingleton(static provider =>
        {
            var memory = provider.GetRequiredService<ClientMemory>();
            var gate = provider.GetRequiredService<OverloadGate>();
            return new HttpGuard(
                next => connection => ConnectionMemory.ServeAsync(memory, connection, next),
                (kind, http, next) => HttpAdmission.ServeAsync(memory, gate, PolicyOf(kind), http, next),
                HttpAdmission.ReserveResponse, HttpAdmission.ReserveWait);
        });
        services.AddSingleton<RegistryUser>();
        services.AddSingleton<RegistryHost>();
        services.AddHostedService(static provider => provider.GetRequiredService<RegistryHost>());
        services.AddSingleton<ConsulHost>();
        services.AddSingleton(provider =>
        {
            var registry = provider.GetRequiredService<RegistryHost>();
            return new DiscoveryHost(
                new(
                    options.Dns, options.ListsListen, options.ConsulListen, options.ConsulDatacenter, options.ConsulNode,
                    options.ConsulNodeMeta),
                () => registry.Content, () => provider.GetRequiredService<ConsulHost>().CreateServer(), provider);
        });
        services.AddHostedService(static provider => provider.GetRequiredService<DiscoveryHost>());
        if (options.CheckNetworks.Count > 0)
        {
            services.AddHostedService<CheckHost>();
        }
    }

    /// <summary>Returns the settings that turn a part on.</summary>
    public static IEnumerable<string> GetUsedSettings(NodeOptions options)
    {
        (string Flag, int Count)[] parts =
        [
            ("--dns-listen", options.Dns.Listen.Count), ("--lists-listen", options.ListsListen.Count),
            ("--check-networks", options.CheckNetworks.Count), ("--consul-listen", options.ConsulListen.Count),
        ];
        return parts.Where(static part => part.Count > 0).Select(static part => part.Flag);
    }

    private static CallPolicy PolicyOf(RouteKind kind) => kind switch
    {
        RouteKind.Renewal => CallPolicies.ConsulRenewal,
        RouteKind.Values => CallPolicies.ConsulValues,
        _ => CallPolicies.Discovery,
    };
}
