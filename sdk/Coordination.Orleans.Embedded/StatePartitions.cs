using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Providers;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>Spreads the states of the default grain storage over partitions.</summary>
internal static class StatePartitions
{
    /// <exception cref="OrleansConfigurationException">The number of partitions is invalid.</exception>
    public static void AddTo(IServiceCollection services, EmbeddedCoordinationOptions options)
    {
        var count = options.StatePartitions;
        if (count is < 0 or > StateKeys.ShardsMax)
        {
            throw new OrleansConfigurationException(
                $"{nameof(options.StatePartitions)} is {count}. Set it to a number from 0 to {StateKeys.ShardsMax}.");
        }

        if (count > 0)
        {
            services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(host =>
            {
                var storage = host.GetRequiredService<IOptionsMonitor<CoordinationGrainStorageOptions>>()
                    .Get(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);
                return new StateSpreader(
                    ProviderStore.OfService(host, storage, ProviderStore.States), count, options.Voters,
                    host.GetRequiredService<EmbeddedNode>().MemberName, host.GetRequiredService<ILogger<StateSpreader>>());
            });
        }
    }
}
