using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Runtime.GrainDirectory;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// Makes clients and other silos avoid a stopping silo before it rejects calls. Settings that the application has changed are kept.
/// </summary>
internal static class CallDrain
{
    /// <summary>The time for clients to leave the gateway, and then the time for other silos to find the grains elsewhere.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(1);

    public static void AddTo(ISiloBuilder silo)
    {
        silo.Configure<SiloMessagingOptions>(static messaging =>
        {
            messaging.ClientGatewayShutdownNotificationTimeout = OrDuration(messaging.ClientGatewayShutdownNotificationTimeout);
            messaging.WaitForMessageToBeQueuedForOutboundTime = OrDuration(messaging.WaitForMessageToBeQueuedForOutboundTime);
        });
        silo.Configure<GrainDirectoryOptions>(static directory =>
        {
            if (directory.CachingStrategy == GrainDirectoryOptions.DEFAULT_CACHING_STRATEGY)
            {
                directory.CachingStrategy = GrainDirectoryOptions.CachingStrategyType.Custom;
            }
        });

        // Each directory has its own cache.
        silo.Services.TryAddTransient<IGrainDirectoryCache>(CreateCache);
    }

    private static TimeSpan OrDuration(TimeSpan configured) => configured == TimeSpan.Zero ? Duration : configured;

    private static ActiveSiloCache CreateCache(IServiceProvider services)
    {
        var configured = services.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value;
        var standard = new GrainDirectoryOptions { CacheSize = configured.CacheSize, MaximumCacheTTL = configured.MaximumCacheTTL };
        return new ActiveSiloCache(
            GrainDirectoryCacheFactory.CreateGrainDirectoryCache(services, standard),
            new Lazy<IClusterMembershipService>(services.GetRequiredService<IClusterMembershipService>));
    }
}
