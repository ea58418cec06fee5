using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>
/// Makes YARP create its endpoints at the start, while it applies no plan. Otherwise a route can keep outdated access rules:
/// 1. YARP applies a plan, and discards the endpoint of a changed route.
/// 2. The first request creates all endpoints on another thread, and that of the route from its old settings.
/// 3. YARP stores the new settings, and keeps the endpoint until the route changes again.
/// </summary>
internal sealed class EndpointInitializer : IStartupFilter, IConfigChangeListener
{
    private readonly object _gate = new();
    private bool _isApplying;

    /// <inheritdoc/>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        // The application adds its conventions first.
        next(application);
        var routes = (EndpointDataSource)application.ApplicationServices.GetRequiredService<IProxyStateLookup>();
        lock (_gate)
        {
            while (_isApplying)
            {
                Monitor.Wait(_gate);
            }

            _ = routes.Endpoints;
        }
    };

    /// <inheritdoc/>
    public void ConfigurationLoaded(IReadOnlyList<IProxyConfig> proxyConfigs) => SetApplying(true);

    /// <inheritdoc/>
    public void ConfigurationApplied(IReadOnlyList<IProxyConfig> proxyConfigs) => SetApplying(false);

    /// <inheritdoc/>
    public void ConfigurationApplyingFailed(IReadOnlyList<IProxyConfig> proxyConfigs, Exception exception) => SetApplying(false);

    /// <inheritdoc/>
    public void ConfigurationLoadingFailed(IProxyConfigProvider configProvider, Exception exception)
    {
    }

    private void SetApplying(bool isApplying)
    {
        lock (_gate)
        {
            _isApplying = isApplying;
            Monitor.PulseAll(_gate);
        }
    }
}
