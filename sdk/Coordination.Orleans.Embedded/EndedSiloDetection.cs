using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>Adds the <see cref="EndedSiloDetector"/> to a silo whose membership table uses another client.</summary>
internal static class EndedSiloDetection
{
    /// <param name="builder">The silo.</param>
    /// <param name="getClient">Returns a client with watches and leases. The detector uses it only while the silo is active.</param>
    public static void AddEndedSiloDetector(this ISiloBuilder builder, Func<IServiceProvider, CoordinationClient> getClient)
    {
        builder.Services.AddSingleton(services =>
        {
            var options = services.GetRequiredService<IOptions<CoordinationClusteringOptions>>().Value;
            var store = ProviderStore.OfCluster(services, options, ProviderStore.Membership) with { Client = getClient(services) };
            return ActivatorUtilities.CreateInstance<EndedSiloDetector>(services, store);
        });
        builder.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
            static services => services.GetRequiredService<EndedSiloDetector>());
        builder.Configure<SiloConnectionOptions>(SiloConnections.Observe);
    }
}
