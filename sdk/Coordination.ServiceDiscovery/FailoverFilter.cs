using Microsoft.Extensions.Http;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Adds the failover between instances and leaders to each HTTP client that has .NET's service discovery.</summary>
internal sealed class FailoverFilter(IEnumerable<IServiceEndpointProviderFactory> factories) : IHttpMessageHandlerBuilderFilter
{
    /// <inheritdoc/>
    public Action<HttpMessageHandlerBuilder> Configure(Action<HttpMessageHandlerBuilder> next) => builder =>
    {
        next(builder);
        var handlers = builder.AdditionalHandlers;
        for (var index = handlers.Count - 1; index >= 0; index--)
        {
            // Its type is internal, and the assembly has no other handler for clients.
            if (handlers[index].GetType().Assembly == typeof(ServiceEndpointResolver).Assembly)
            {
                InstanceConnections.Configure(builder.PrimaryHandler);
                var resolving = handlers[index];
                foreach (var registry in factories.OfType<RegistryEndpointProviderFactory>())
                {
                    var leader = new LeaderHandler(registry.Registry);
                    handlers.Insert(handlers.IndexOf(resolving) + 1, leader.CreateTokenHandler());
                    handlers.Insert(handlers.IndexOf(resolving) + 1, new InstanceHandler(registry, Random.Shared));
                    handlers.Insert(index, leader);
                    handlers.Insert(index, new ServiceUrlHandler(registry));
                }
            }
        }
    };
}
