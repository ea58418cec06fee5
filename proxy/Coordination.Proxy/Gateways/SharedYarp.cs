using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Health;

namespace Coordination.Proxy;

/// <summary>Adds YARP's services, or shares those of an existing gateway. YARP cannot be added twice.</summary>
internal static class SharedYarp
{
    public static IReverseProxyBuilder AddTo(IServiceCollection services)
    {
        var hasGateway = services.Any(static service => service.ServiceType == typeof(IProxyStateLookup));
        services.AddSingleton(provider => new GatewayRoutes(provider.GetRequiredService<RegistryView>(), hasGateway));
        services.AddSingleton<IConfigChangeListener>(static provider => provider.GetRequiredService<GatewayRoutes>());
        if (hasGateway)
        {
            Decorate<IForwarderHttpClientFactory>(
                services, static (provider, inner) => new Clients(ActivatorUtilities.CreateInstance<UpstreamClients>(provider), inner));
        }
        else
        {
            services.AddSingleton<IForwarderHttpClientFactory, UpstreamClients>().AddReverseProxy();
            ExplainDuplicate<IActiveHealthCheckPolicy>(services);
            ExplainDuplicate<IPassiveHealthCheckPolicy>(services);
        }

        Decorate<IHttpForwarder>(services, static (provider, inner) =>
            new UpstreamForwarder(inner, provider.GetRequiredService<Hedging>(), provider.GetRequiredService<GatewayRoutes>()));
        return new Builder(services);
    }

    /// <summary>A later <c>AddReverseProxy</c> adds this policy again, and YARP's own error does not name that cause.</summary>
    private static void ExplainDuplicate<T>(IServiceCollection services)
        where T : class =>
        Decorate<T>(services, (_, policy) => services.Any(service => service.ImplementationType == policy.GetType())
            ? throw new InvalidOperationException("YARP was added twice. Call AddReverseProxy before AddProxy or AddCoordinationProxy.")
            : policy);

    private static void Decorate<T>(IServiceCollection services, Func<IServiceProvider, T, T> wrap)
        where T : class
    {
        var inner = services.Last(static service => service.ServiceType == typeof(T) && !service.IsKeyedService);
        services.Remove(inner);
        services.AddSingleton(provider => wrap(provider, (T)(inner.ImplementationInstance ?? inner.ImplementationFactory?.Invoke(provider)
            ?? ActivatorUtilities.CreateInstance(provider, inner.ImplementationType!))));
    }

    private sealed record Builder(IServiceCollection Services) : IReverseProxyBuilder;

    private sealed class Clients(UpstreamClients registry, IForwarderHttpClientFactory gateway) : IForwarderHttpClientFactory
    {
        public HttpMessageInvoker CreateClient(ForwarderHttpClientContext context)
        {
            var isRegistered = ClusterPolicy.IsIn(context.NewMetadata);
            if (isRegistered != ClusterPolicy.IsIn(context.OldMetadata))
            {
                // The cluster has moved to or from the registry, so its old client must not be reused.
                context = new() { ClusterId = context.ClusterId, NewConfig = context.NewConfig, NewMetadata = context.NewMetadata };
            }

            return (isRegistered ? registry : gateway).CreateClient(context);
        }
    }
}
