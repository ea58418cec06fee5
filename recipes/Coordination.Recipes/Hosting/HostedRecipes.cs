using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Adds named hosted services to a host: any number of each type, each with its own options.</summary>
internal static class HostedRecipes
{
    /// <summary>
    /// Adds a service as a keyed singleton, which the host starts. <c>AddHostedService</c> would keep only the first of each type.
    /// </summary>
    /// <exception cref="ArgumentException">The host already has a service of this type and name.</exception>
    public static OptionsBuilder<TSettings> Add<
        TService, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] TSettings>(
        IServiceCollection services, string name, Func<IServiceProvider, TSettings, TService> create)
        where TService : class, IHostedService
        where TSettings : class
    {
        ArgumentNullException.ThrowIfNull(services);
        RequireNew<TService>(services, name);
        services.AddKeyedSingleton(
            name, (provider, _) => create(provider, provider.GetRequiredService<IOptionsMonitor<TSettings>>().Get(name)));
        services.AddSingleton<IHostedService>(provider => DisabledService.Applies(provider)
            ? new DisabledService(provider.GetRequiredService<ILogger<TService>>(), name)
            : provider.GetRequiredKeyedService<TService>(name));
        return services.AddOptions<TSettings>(name).ValidateOnStart();
    }

    /// <summary>Rejects a second service of a type with the same name.</summary>
    /// <exception cref="ArgumentException">The host already has a service of this type and name.</exception>
    public static void RequireNew<TService>(IServiceCollection services, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (services.Any(service => service.ServiceType == typeof(TService) && Equals(service.ServiceKey, name)))
        {
            throw new ArgumentException(
                $"The host already has a {typeof(TService).Name} named '{name}'; choose another name.", nameof(name));
        }
    }

    /// <summary>Returns the namespace of the host's client.</summary>
    public static CoordinationNamespace StoreOf(IServiceProvider services) =>
        (services.GetService<CoordinationClient>() ?? throw new InvalidOperationException(
            $"The host has no {nameof(CoordinationClient)}: add one with services.AddCoordination()."))
        .Root;
}
