using System.Net;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Builds the middleware between routing and forwarding, in the order in which it runs.</summary>
internal static class ProxyPipeline
{
    public static void Build(IReverseProxyApplicationBuilder proxy)
    {
        IPNetwork[] trusted = [.. proxy.ApplicationServices.GetRequiredService<IOptions<CoordinationProxyOptions>>().Value.TrustedProxies];
        if (trusted.Length > 0)
        {
            proxy.Use((context, next) =>
            {
                ClientAddress.Record(context, trusted);
                return next(context);
            });
        }

        proxy.Use(proxy.ApplicationServices.GetRequiredService<AccessLog>().InvokeAsync);
        proxy.Use(proxy.ApplicationServices.GetRequiredService<RequestObserver>().InvokeAsync);
        proxy.Use(PathTraversalCheck.InvokeAsync);
        proxy.Use(proxy.ApplicationServices.GetRequiredService<RouteMiddleware>().Wrap);
        proxy.UseWhen(IsLimitedOrCopied, limited =>
        {
            limited.Use(limited.ApplicationServices.GetRequiredService<RateLimits>().InvokeAsync);
            limited.Use(limited.ApplicationServices.GetRequiredService<ConcurrencyLimits>().InvokeAsync);
            limited.Use(limited.ApplicationServices.GetRequiredService<Mirroring>().InvokeAsync);
        });
        proxy.UseSessionAffinity();
        proxy.Use(new SignInAffinity().InvokeAsync);
        proxy.Use(proxy.ApplicationServices.GetRequiredService<RoleMiddleware>().InvokeAsync);

        // Everything below runs once for each attempt.
        proxy.Use(proxy.ApplicationServices.GetRequiredService<RetryMiddleware>().InvokeAsync);
        if (proxy.ApplicationServices.GetRequiredService<RegistryNames>().Sites.Count > 0)
        {
            proxy.Use(proxy.ApplicationServices.GetRequiredService<ServiceBalancer>().SelectSiteAsync);
        }

        var guard = proxy.ApplicationServices.GetRequiredService<InstanceGuard>();
        proxy.UseWhen(IsSelective, selective =>
        {
            selective.Use(selective.ApplicationServices.GetRequiredService<RolloutCounters>().InvokeAsync);
            selective.Use(selective.ApplicationServices.GetRequiredService<TrafficSplit>().InvokeAsync);
            selective.Use(guard.SelectOpenAsync);
            selective.Use(selective.ApplicationServices.GetRequiredService<HedgeSelection>().InvokeAsync);
        });
        proxy.UseLoadBalancing();
        proxy.Use(guard.EnterAsync);
    }

    /// <summary>
    /// Returns whether the request may be limited or mirrored. Most services configure neither, so one check skips three middlewares.
    /// </summary>
    private static bool IsLimitedOrCopied(HttpContext context)
    {
        var proxied = context.GetReverseProxyFeature();
        return proxied.Route.Config.Metadata is not null
            || ClusterPolicy.Of(proxied.Cluster.Config) is not { Rate: null, Concurrency: null, Mirror: null };
    }

    /// <summary>Returns whether something other than load balancing selects instances. Most services need only this check.</summary>
    private static bool IsSelective(HttpContext context)
    {
        var policy = ClusterPolicy.Of(context.GetReverseProxyFeature().Cluster.Config);
        return policy is not { Split: null, Hedge: null } || InstanceGuard.IsGuarded(policy);
    }
}
