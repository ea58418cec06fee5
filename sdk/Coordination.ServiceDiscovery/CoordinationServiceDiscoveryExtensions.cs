using System.Net.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Adds the registry to .NET's service discovery.</summary>
public static class CoordinationServiceDiscoveryExtensions
{
    /// <summary>
    /// Resolves names such as <c>http://orders</c> to the usable instances of the service in the registry, and follows changes. Needs a
    /// registered <see cref="CoordinationClient"/>. Call <c>AddServiceDiscovery()</c> for each HTTP client, or for all by
    /// <c>ConfigureHttpClientDefaults</c>. While the registry does not respond, the last known instances stay in use. Requests for a
    /// service without known instances then fail with an <see cref="HttpRequestException"/>, and other hosts are not affected. Requests
    /// avoid slow and failing instances, and are retried on another one if that is safe. <c>http://leader.orders</c> and
    /// <c>http://follower.orders</c> select instances by their election, and <c>http://_grpc.orders</c> selects a named port.
    /// <see cref="CoordinationServiceDiscoveryOptions"/> sets the zone of the application, and other sites.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="prefix">The prefix of the registry's keys.</param>
    public static IServiceCollection AddCoordinationServiceDiscovery(
        this IServiceCollection services, string prefix = ServiceRegistry.PrefixDefault)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddServiceDiscoveryCore();
        services.AddOptions<CoordinationServiceDiscoveryOptions>().ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<CoordinationServiceDiscoveryOptions>, DiscoveryOptionsValidator>());

        // The first provider with endpoints is used: addresses in the configuration, then the registry, then the name as it is.
        services.AddConfigurationServiceEndpointProvider();
        services.AddSingleton<IServiceEndpointProviderFactory>(provider => new RegistryEndpointProviderFactory(
            new FollowedRegistry(
                provider.GetRequiredService<CoordinationClient>(), prefix, provider.GetRequiredService<ILogger<FollowedRegistry>>(),
                provider.GetRequiredService<TimeProvider>(),
                provider.GetRequiredService<IOptions<CoordinationServiceDiscoveryOptions>>().Value),
            provider.GetRequiredService<IOptions<ServiceDiscoveryOptions>>().Value));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHttpMessageHandlerBuilderFilter, FailoverFilter>());
        services.AddPassThroughServiceEndpointProvider();
        return services;
    }
}
