using Coordination.Client.Hosting;
using Coordination.Recipes;
using Microsoft.Extensions.Configuration;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds coordination to a host.</summary>
public static class CoordinationBuilderServiceCollectionExtensions
{
    private const string Section = "Coordination";

    /// <summary>
    /// Adds a <see cref="CoordinationClient"/> with the settings in the configuration section <c>Coordination</c>, unless the host has a
    /// client. Also adds <see cref="ICoordinationLocks"/>, <see cref="ICoordinationElections"/>, <see cref="ICoordinationServices"/> and
    /// <see cref="ICoordinationQueues"/>. The host does not start with invalid settings.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <returns>A builder that adds registrations, leader services, jobs, consumers and the proxy.</returns>
    /// <example><code>
    /// var coordination = builder.Services.AddCoordination();
    /// coordination.AddServiceRegistration("orders");
    /// coordination.AddLeaderService&lt;Cleanup&gt;("cleanup");
    /// </code></example>
    public static CoordinationBuilder AddCoordination(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (!services.Any(static service => service.ServiceType == typeof(CoordinationClient) && !service.IsKeyedService))
        {
            services.AddCoordination(static _ => { }).Configure<IServiceProvider>(static (settings, provider) =>
            {
                if (provider.GetService<IConfiguration>() is { } configuration)
                {
                    SettingsReader.Read(configuration.GetSection(Section), settings);
                }
            });
        }

        new RecipeServices().Add(services, key: null);
        return new CoordinationBuilder(services);
    }

    /// <summary>
    /// Like <see cref="AddCoordination(IServiceCollection)"/>, with endpoints that replace those of the configuration. Dev mode's address,
    /// <c>127.0.0.1:2379</c>, is only a default: configured endpoints replace it.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="endpoints">The addresses of members, such as <c>127.0.0.1:2379</c>, with commas in between.</param>
    /// <returns>A builder that adds registrations, leader services, jobs, consumers and the proxy.</returns>
    public static CoordinationBuilder AddCoordination(this IServiceCollection services, string endpoints)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(endpoints);
        return services.AddCoordination().Configure(settings =>
        {
            if (IsDevMode(endpoints) && settings.HasConfiguredEndpoints)
            {
                return;
            }

            settings.Endpoints.Clear();
            settings.TextEndpoints.Clear();
            settings.TextEndpoints.Add(endpoints);
        });
    }

    private static bool IsDevMode(string endpoints) =>
        endpoints.Trim().TrimEnd('/').ToUpperInvariant().Replace("HTTP://", "", StringComparison.Ordinal)
            is "127.0.0.1:2379" or "LOCALHOST:2379";
}
