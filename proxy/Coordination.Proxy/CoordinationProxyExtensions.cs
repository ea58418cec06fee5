using Coordination.Proxy;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Health;
using Yarp.ReverseProxy.LoadBalancing;
using Yarp.ReverseProxy.Model;
using Yarp.ReverseProxy.SessionAffinity;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the discovery proxy to an ASP.NET Core application.</summary>
public static class CoordinationProxyExtensions
{
    /// <summary>
    /// Adds a reverse proxy that takes its routes and destinations from a service registry and follows its changes. Call
    /// <see cref="MapCoordinationProxy"/> to route requests to it. The host does not start with invalid options.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Configures the proxy.</param>
    /// <returns>YARP's builder, to add transforms and policies.</returns>
    /// <example><code>
    /// builder.Services.AddCoordinationProxy(options => options.Coordinators.Add(new Uri("http://127.0.0.1:2379")));
    /// app.MapCoordinationProxy();
    /// </code></example>
    public static IReverseProxyBuilder AddCoordinationProxy(
        this IServiceCollection services, Action<CoordinationProxyOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.AddOptions<CoordinationProxyOptions>().Configure(configure).ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<CoordinationProxyOptions>, ProxyOptionsValidator>());
        services.TryAddSingleton(TimeProvider.System);

        // Headers stay as clients and instances sent them. Without this, requests and responses with bytes other than UTF-8 fail.
        services.Configure<KestrelServerOptions>(static kestrel =>
        {
            kestrel.RequestHeaderEncodingSelector = static _ => HeaderEncoding.Instance;
            kestrel.ResponseHeaderEncodingSelector = static _ => HeaderEncoding.Instance;
        });
        services.AddSingleton<StoreClient>();
        services.AddSingleton<RegistryView>();
        services.AddSingleton<RegistryNames>();
        services.AddSingleton<RegistrySet>();
        services.AddSingleton<RegistryFollowers>();
        services.AddSingleton<ProxyPlanner>();
        services.AddSingleton<PlanValidator>();
        services.AddSingleton<StatePersistence>();
        services.AddSingleton<PlanApplier>();
        services.AddSingleton<ProxyConfigSource>();
        services.AddSingleton<IProxyConfigProvider>(provider => provider.GetRequiredService<ProxyConfigSource>());
        services.AddSingleton<AppliedConfig>();
        services.AddSingleton<IConfigChangeListener>(provider => provider.GetRequiredService<AppliedConfig>());
        services.AddSingleton<RegistryReadiness>();
        services.AddSingleton<IStartupFilter>(provider => provider.GetRequiredService<RegistryReadiness>());
        var initializer = new EndpointInitializer();
        services.AddSingleton<IStartupFilter>(initializer).AddSingleton<IConfigChangeListener>(initializer);
        services.AddSingleton<SlowStart>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<TrafficSplit>(provider, Random.Shared));
        services.AddSingleton<ILoadBalancingPolicy>(provider => provider.GetRequiredService<ServiceBalancer>());
        services.AddSingleton<ISessionAffinityPolicy, StickyCookies>();
        services.AddSingleton<IAvailableDestinationsPolicy, UsableDestinations>();
        services.AddSingleton<RetryBudgets>();
        services.AddSingleton<RetryMiddleware>();
        services.AddSingleton<ServiceLeaders>();
        services.AddSingleton<RoleMiddleware>();
        services.AddResilience();
        services.AddReports();
        services.AddSites();
        services.AddRollouts();
        RouteMiddleware.AddTo(services);
        services.AddSingleton<ProxyMetrics>();
        services.AddSingleton<IClusterChangeListener>(static provider => provider.GetRequiredService<ProxyMetrics>());
        services.AddSingleton<RequestObserver>();
        services.AddSingleton<AdminView>();
        services.AddHostedService<DiscoveryService>();
        services.AddHostedService<ExpectedServices>();
        ConnectionServices.AddTo(services);
        return SharedYarp.AddTo(services).AddTransforms<ForwardedHeaders>().AddTransformFactory<ResponseRewriting>()
            .AddTransformFactory<SecretHeaders>();
    }

    /// <summary>Forwards requests that match a route of the registry.</summary>
    /// <param name="endpoints">The application's endpoints.</param>
    /// <returns>A builder to configure all routes, for example to require authorization.</returns>
    public static IEndpointConventionBuilder MapCoordinationProxy(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return ProxyEndpoints.Map(endpoints);
    }

    /// <summary>
    /// Maps <c>/admin</c>, a JSON report of routes, instances with their state, and rejected declarations. The endpoint has no access
    /// control: restrict who can read it.
    /// </summary>
    /// <param name="endpoints">The application's endpoints.</param>
    /// <returns>A builder to configure the endpoint.</returns>
    public static IEndpointConventionBuilder MapCoordinationProxyAdmin(this IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return AdminEndpoints.MapReport(endpoints, endpoints.ServiceProvider.GetRequiredService<AdminView>());
    }
}
