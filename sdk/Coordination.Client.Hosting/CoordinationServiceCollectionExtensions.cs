using System.Diagnostics.Metrics;
using Coordination.Client;
using Coordination.Client.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers a <see cref="CoordinationClient"/> in a host.</summary>
public static partial class CoordinationServiceCollectionExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="CoordinationClient"/> with settings from configuration. The host does not start with invalid
    /// settings. The client uses the host's <see cref="ILoggerFactory"/>, <see cref="IMeterFactory"/> and <see cref="TimeProvider"/> if
    /// they are registered. It connects on first use.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="configuration">The section with the properties of <see cref="CoordinationSettings"/>. The client reads it once.</param>
    /// <returns>The options builder of the settings.</returns>
    /// <example><code>
    /// builder.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
    /// builder.Services.AddHealthChecks().AddCoordination();
    /// </code></example>
    public static OptionsBuilder<CoordinationSettings> AddCoordination(this IServiceCollection services, IConfiguration configuration) =>
        Bind(Add(services, key: null), configuration);

    /// <summary>Registers a singleton <see cref="CoordinationClient"/> with settings from code.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="configure">The function that sets the settings.</param>
    /// <returns>The options builder of the settings.</returns>
    public static OptionsBuilder<CoordinationSettings> AddCoordination(
        this IServiceCollection services, Action<CoordinationSettings> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return Add(services, key: null).Configure(configure);
    }

    /// <summary>Registers an additional <see cref="CoordinationClient"/> as a keyed service, for a second cluster or user.</summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="name">The service key, and the name of the settings.</param>
    /// <param name="configuration">The section with the properties of <see cref="CoordinationSettings"/>.</param>
    /// <returns>The options builder of the settings.</returns>
    public static OptionsBuilder<CoordinationSettings> AddKeyedCoordination(
        this IServiceCollection services, string name, IConfiguration configuration)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Bind(Add(services, name), configuration);
    }

    private static OptionsBuilder<CoordinationSettings> Add(IServiceCollection services, string? key)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<CoordinationSettings>, CoordinationSettingsValidator>());
        services.TryAdd(key is null
            ? ServiceDescriptor.Singleton(static provider =>
                CreateClient(provider, provider.GetRequiredService<IOptions<CoordinationSettings>>().Value))
            : ServiceDescriptor.KeyedSingleton(key, (provider, _) =>
                CreateClient(provider, provider.GetRequiredService<IOptionsMonitor<CoordinationSettings>>().Get(key))));
        ClientServices.AddTo(services, key);
        return services.AddOptions<CoordinationSettings>(key).ValidateOnStart();
    }

    private static OptionsBuilder<CoordinationSettings> Bind(OptionsBuilder<CoordinationSettings> options, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        options.Services.AddSingleton<IOptionsChangeTokenSource<CoordinationSettings>>(
            new ConfigurationChangeTokenSource<CoordinationSettings>(options.Name, configuration));
        return options.Configure(settings => SettingsReader.Read(configuration, settings));
    }

    private static CoordinationClient CreateClient(IServiceProvider services, CoordinationSettings settings)
    {
        var options = ClientOptionsFactory.Create(settings);
        options.LoggerFactory ??= services.GetService<ILoggerFactory>();
        if (options.LoggerFactory?.CreateLogger(ClientTelemetry.Name) is { } logger)
        {
            foreach (var (name, advice) in DayLongSettings.Find(settings))
            {
                LogDayLongSetting(logger, name, advice);
            }

            foreach (var advice in settings.Misspelt)
            {
                LogMisspeltSetting(logger, advice);
            }
        }

        options.MeterFactory ??= services.GetService<IMeterFactory>();
        if (ReferenceEquals(options.TimeProvider, TimeProvider.System) && services.GetService<TimeProvider>() is { } time)
        {
            options.TimeProvider = time;
        }

        return new CoordinationClient(options);
    }

    [LoggerMessage(8, LogLevel.Warning, "{Setting} is a day or longer. {Advice}")]
    private static partial void LogDayLongSetting(ILogger logger, string setting, string advice);

    [LoggerMessage(10, LogLevel.Warning, "The configuration of the client has a name that is ignored. {Advice}")]
    private static partial void LogMisspeltSetting(ILogger logger, string advice);
}
