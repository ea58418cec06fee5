using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Registers the services for limits, retries, health checks and mirroring.</summary>
internal static class ResilienceServices
{
    public static void AddResilience(this IServiceCollection services)
    {
        services.AddSingleton<RateLimits>();
        services.AddSingleton<ConcurrencyLimits>();
        services.AddSingleton<InstanceGuard>();
        services.AddSingleton<HedgeSelection>();
        services.AddSingleton<Hedging>();
        services.AddHostedService<KeptInstanceChecker>();
        services.AddSingleton<InstanceFaults>();
        services.AddSingleton<AddressGuards>();
        services.AddHostedService(provider => provider.GetRequiredService<AddressGuards>());
        services.AddSingleton<IClusterChangeListener, MovedInstances>();
        services.AddSingleton<MirrorSender>();
        services.AddSingleton<InstanceProber>();
        services.AddHostedService(provider => provider.GetRequiredService<InstanceProber>());
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<Mirroring>(provider, Random.Shared));
    }
}
