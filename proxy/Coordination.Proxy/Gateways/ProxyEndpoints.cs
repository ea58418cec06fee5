using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Gives the registry's routes the proxy's pipeline, and leaves a gateway's routes theirs. YARP itself would use the last mapped pipeline
/// for all routes, and so skip either our access rules or the gateway's middleware.
/// </summary>
internal static class ProxyEndpoints
{
    public static IEndpointConventionBuilder Map(IEndpointRouteBuilder endpoints)
    {
        var gateway = endpoints.ServiceProvider.GetRequiredService<GatewayRoutes>();
        if (gateway.HasGateway && !endpoints.DataSources.OfType<IProxyStateLookup>().Any())
        {
            endpoints.MapReverseProxy();
        }

        // YARP stores the pipeline in a service. A temporary one receives ours, so that the gateway's stays.
        using var temporary = gateway.HasGateway ? new ServiceCollection().AddReverseProxy().Services.BuildServiceProvider() : null;
        IApplicationBuilder? steps = null;
        var routes = new RouteBuilder(endpoints, temporary ?? endpoints.ServiceProvider).MapReverseProxy(proxy =>
        {
            ProxyPipeline.Build(proxy);
            steps = proxy;
        });
        var (pipeline, middleware) = (steps!.Build(), endpoints.ServiceProvider.GetRequiredService<RouteMiddleware>());
        routes.Add(endpoint =>
        {
            if (!gateway.Owns(endpoint.Metadata.OfType<RouteModel>().First().Config))
            {
                endpoint.RequestDelegate = pipeline;
                middleware.Configure(endpoint);
            }
        });
        gateway.IsProxyMapped = true;
        return routes;
    }

    private sealed class RouteBuilder(IEndpointRouteBuilder endpoints, IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources => endpoints.DataSources;

        public IApplicationBuilder CreateApplicationBuilder() => endpoints.CreateApplicationBuilder();
    }
}
