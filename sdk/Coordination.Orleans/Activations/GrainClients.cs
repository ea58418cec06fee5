using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Metadata;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Selects the <see cref="BoundClientActivator"/> for grain classes whose constructor takes the host's client. The registered client stays
/// a singleton, because other singletons must not depend on the grain that happens to use them first.
/// </summary>
internal sealed class GrainClients(IServiceProvider services) : IConfigureGrainTypeComponents
{
    /// <summary>Binds the clients of grains in a silo. Has no effect in an Orleans client, or when it is called again.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IConfigureGrainTypeComponents, GrainClients>());

    public void Configure(GrainType grainType, GrainProperties properties, GrainTypeSharedContext shared)
    {
        // An activator of the application stays in place.
        var activator = shared.GetComponent<IGrainActivator>();
        if ((activator is null || activator.GetType() == typeof(DefaultGrainActivator))
            && services.GetRequiredService<GrainClassMap>().TryGetGrainClass(grainType, out var grainClass)
            && TakesClient(grainClass) && services.GetService<CoordinationClient>() is not null)
        {
            shared.SetComponent<IGrainActivator>(new BoundClientActivator(services, grainClass));
        }
    }

    private static bool TakesClient(Type grainClass) => grainClass.GetConstructors() is [var constructor]
        && constructor.GetParameters().Where(static one => one.ParameterType == typeof(CoordinationClient)).ToList() is [var client]
        && !client.IsDefined(typeof(FromKeyedServicesAttribute));
}
