using Coordination.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the instances of services that a host runs.</summary>
public static class ServiceRegistrationCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="RegistrationService"/>, which keeps an instance registered while the host serves. Any number of them can be added,
    /// each with its own name. Uses the host's <see cref="CoordinationClient"/>.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the registration, of its options, and, unless set otherwise, of the service.</param>
    /// <returns>
    /// The options, to configure them in code or bind them to configuration. The default address and port are those of the host's web
    /// server. Without a web server, the address is required.
    /// </returns>
    /// <exception cref="ArgumentException">The host already has a registration with that name.</exception>
    public static OptionsBuilder<ServiceRegistrationSettings> AddServiceRegistration(this IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<ServiceRegistrationSettings>, ServiceRegistrationSettingsValidator>());
        return HostedRecipes.Add<RegistrationService, ServiceRegistrationSettings>(
            services, name, (provider, settings) => new RegistrationService(
                new ServiceRegistry(HostedRecipes.StoreOf(provider), settings.RegistryPrefix),
                settings.ToInstance(name),
                provider.GetRequiredService<ILogger<RegistrationService>>(),
                settings.ToOptions(provider.GetService<TimeProvider>()),
                settings.DrainTime,
                new WebServerInstance(provider, name).CompleteAsync))
            .PostConfigure<IServiceProvider>(static (settings, provider) =>
            {
                if (settings.DeregisterCriticalAfter is { } time)
                {
                    settings.DeregisterCriticalAfter = WrittenDurations.Correct(
                        nameof(settings.DeregisterCriticalAfter), time, provider.GetService<IConfiguration>()?.AsEnumerable(),
                        provider.GetService<ILoggerFactory>());
                }
            });
    }

    /// <summary>Adds a <see cref="RegistrationService"/> with settings from code.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">The name of the registration, of its options, and, unless set otherwise, of the service.</param>
    /// <param name="configure">Fills the settings.</param>
    /// <returns>The options, to configure them further or bind them to configuration.</returns>
    /// <exception cref="ArgumentException">The host already has a registration with that name.</exception>
    /// <example><code>
    /// builder.Services.AddServiceRegistration("orders", instance =>
    /// {
    ///     instance.Tags.Add("internal");
    ///     instance.Zone = "north";
    /// });
    /// </code></example>
    public static OptionsBuilder<ServiceRegistrationSettings> AddServiceRegistration(
        this IServiceCollection services, string name, Action<ServiceRegistrationSettings> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddServiceRegistration(name).Configure(configure);
    }

    /// <summary>
    /// Publishes the result of the host's health checks (<c>AddHealthChecks</c>) as the health of the instance. An unhealthy instance gets
    /// no requests, and a degraded one has a warning.
    /// </summary>
    /// <param name="registration">The result of <c>AddServiceRegistration</c>.</param>
    /// <param name="predicate">
    /// Selects the checks; null for all but that of the cluster, because an instance can serve while the cluster is unreachable.
    /// </param>
    /// <param name="interval">The time between two runs; null for 5 seconds.</param>
    /// <example><code>
    /// builder.Services.AddServiceRegistration("orders").WithHealthChecks();
    /// </code></example>
    public static OptionsBuilder<ServiceRegistrationSettings> WithHealthChecks(
        this OptionsBuilder<ServiceRegistrationSettings> registration, Func<HealthCheckRegistration, bool>? predicate = null,
        TimeSpan? interval = null)
    {
        ArgumentNullException.ThrowIfNull(registration);
        registration.Services.AddHealthChecks();
        return registration.Configure<HealthCheckService>((settings, checks) =>
            settings.Checks.Add(new HostHealthCheck(checks, predicate) { Interval = interval ?? HostHealthCheck.IntervalDefault }));
    }

    /// <summary>
    /// Adds a <see cref="RegistrationService"/> that the program creates. .NET's generic method with this name would ignore all services of
    /// a type after the first; the compiler prefers this method, which adds them all. <c>AddServiceRegistration</c> is shorter.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="implementationFactory">Creates the service.</param>
    public static IServiceCollection AddHostedService(
        this IServiceCollection services, Func<IServiceProvider, RegistrationService> implementationFactory) =>
        services.AddSingleton<IHostedService>(implementationFactory);
}
