using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Tracks the routes and clusters that an application gives YARP itself, beside those of the registry. Any thread.</summary>
/// <param name="view">The registries.</param>
/// <param name="hasGateway">Whether the application has called <c>AddReverseProxy</c> itself.</param>
internal sealed class GatewayRoutes(RegistryView view, bool hasGateway) : IConfigChangeListener
{
    private volatile HashSet<string> _routes = [];
    private volatile HashSet<string> _clusters = [];

    public bool HasGateway => hasGateway;

    /// <summary>Gets or sets a value that indicates whether the registry's routes use the proxy's pipeline.</summary>
    public bool IsProxyMapped { get; set; }

    public bool HasRoute(string id) => _routes.Contains(id);

    public bool HasCluster(string id) => _clusters.Contains(id);

    /// <summary>Returns whether the proxy must leave a route as it is. A route with rules stays ours, even if its ID is taken.</summary>
    public bool Owns(RouteConfig route) => hasGateway && HasRoute(route.RouteId) && RoutePolicy.Of(route) == RouteRules.Default;

    /// <inheritdoc/>
    public void ConfigurationLoaded(IReadOnlyList<IProxyConfig> proxyConfigs)
    {
        var own = proxyConfigs.Where(static config => ProxyConfigSource.FindPlan(config) is null).ToList();
        var names = StringComparer.OrdinalIgnoreCase;
        var routes = own.SelectMany(static config => config.Routes ?? []).Select(static route => route.RouteId).ToHashSet(names);
        var clusters = own.SelectMany(static config => config.Clusters ?? []).Select(static cluster => cluster.ClusterId).ToHashSet(names);
        if (!routes.SetEquals(_routes) || !clusters.SetEquals(_clusters))
        {
            (_routes, _clusters) = (routes, clusters);
            view.RequestPlan();
        }
    }

    /// <inheritdoc/>
    public void ConfigurationApplied(IReadOnlyList<IProxyConfig> proxyConfigs)
    {
    }

    /// <inheritdoc/>
    public void ConfigurationApplyingFailed(IReadOnlyList<IProxyConfig> proxyConfigs, Exception exception)
    {
    }

    /// <inheritdoc/>
    public void ConfigurationLoadingFailed(IProxyConfigProvider configProvider, Exception exception)
    {
    }
}
