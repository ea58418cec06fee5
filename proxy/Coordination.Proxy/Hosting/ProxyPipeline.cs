using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Runs the steps between routing and YARP's forwarder. The first request of a route compiles the route to only the steps that it uses.
/// The steps of the route come first, then the <see cref="ServiceSteps"/>. Any thread.
/// </summary>
internal sealed class ProxyPipeline(
    ServiceSteps serviceSteps, RouteMiddleware routeSteps, RequestObserver observer, AccessLog log,
    IOptions<CoordinationProxyOptions> options)
{
    private readonly IPNetwork[] _trusted = [.. options.Value.TrustedProxies];
    private readonly ConditionalWeakTable<RouteModel, RequestDelegate> _compiled = [];

    public static void Build(IReverseProxyApplicationBuilder proxy) => proxy.Use(forward =>
    {
        var serviceSteps = ActivatorUtilities.CreateInstance<ServiceSteps>(proxy.ApplicationServices, forward);
        return ActivatorUtilities.CreateInstance<ProxyPipeline>(proxy.ApplicationServices, serviceSteps).InvokeAsync;
    });

    private Task InvokeAsync(HttpContext context) =>
        _compiled.GetOrAdd(context.GetReverseProxyFeature().Route, static (route, self) => self.Compile(route), this)(context);

    /// <summary>Builds the steps from the end, so the last step here is the first one to get a request.</summary>
    private RequestDelegate Compile(RouteModel route)
    {
        var routed = routeSteps.Wrap(RoutePolicy.Of(route.Config), CompileService(route));
        var observed = observer.Wrap(route.Cluster!, context => PathTraversalCheck.InvokeAsync(context, routed));
        return context =>
        {
            if (_trusted.Length > 0)
            {
                ClientAddress.Record(context, _trusted);
            }

            return log.InvokeAsync(context, observed);
        };
    }

    /// <summary>
    /// YARP changes a service before it replaces the service's routes. So each request checks that the steps are those for its settings.
    /// </summary>
    private RequestDelegate CompileService(RouteModel route)
    {
        CompiledService? last = null;
        return context =>
        {
            var config = context.GetReverseProxyFeature().Cluster.Config;
            var compiled = Volatile.Read(ref last);
            if (!ReferenceEquals(compiled?.Config, config))
            {
                compiled = new CompiledService(config, serviceSteps.Compile(route, config));
                Volatile.Write(ref last, compiled);
            }

            return compiled!.Steps(context);
        };
    }

    private sealed record CompiledService(ClusterConfig Config, RequestDelegate Steps);
}
