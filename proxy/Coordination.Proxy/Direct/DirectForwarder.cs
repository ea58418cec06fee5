using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Forwards common requests to instances with HTTP/1.1, without YARP's forwarder and HttpClient. Only the program has one: an application
/// can add transforms and telemetry, which this would bypass. Any thread.
/// </summary>
internal sealed class DirectForwarder(ConnectionPools pools, OutlierEjection outliers, IOptions<CoordinationProxyOptions> options)
{
    private const string Plain = "http://";

    /// <summary>The default of YARP's forwarder.</summary>
    private static readonly TimeSpan IdleTimeoutDefault = TimeSpan.FromSeconds(100);

    private readonly ConditionalWeakTable<RouteModel, DirectRoute?> _routes = [];

    /// <summary>Starts to forward a request. Returns false if it needs YARP's forwarder; then nothing was sent or read.</summary>
    /// <param name="context">The request.</param>
    /// <param name="proxied">Its route and service.</param>
    /// <param name="address">The URL of the instance.</param>
    /// <param name="forwarding">The result, as from YARP's forwarder.</param>
    public bool TrySend(HttpContext context, IReverseProxyFeature proxied, string address, out ValueTask<ForwarderError> forwarding)
    {
        forwarding = default;
        if (proxied.Cluster.Config is not { SessionAffinity: null, HttpRequest: { Version.Major: 1 } config }
            || !address.StartsWith(Plain, StringComparison.Ordinal)
            || (Activity.Current is { } activity && ProxyTraces.IsTraced(activity))
            || _routes.GetOrAdd(proxied.Route, static (route, proxy) => DirectRoute.Find(route.Config, proxy), options.Value)
                is not { } direct)
        {
            return false;
        }

        // If no connection can be opened, HttpClient may still have an idle one.
        var pool = pools.Of(address);
        if (!(pool.HasIdle || ConnectionPlaces.Instances.TryMakeRoom())
            || DirectRequest.Find(context, direct, pool.Authority) is not { } request)
        {
            return false;
        }

        forwarding = new DirectExchange(context, pool, outliers, config.ActivityTimeout ?? IdleTimeoutDefault).RunAsync(request);
        return true;
    }
}
