using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>Reads the settings of a provider from its section of the configuration.</summary>
internal static class ProviderSection
{
    /// <summary>The value of <c>ProviderType</c>.</summary>
    public const string Type = "Coordination";

    /// <summary>The value of <c>ProviderType</c> that Aspire derives from the class of the resource.</summary>
    public const string AspireType = "Coordinator";

    private const string ServiceKey = "ServiceKey";

    /// <summary>Refuses misspelt settings, which would otherwise put the data in another place.</summary>
    /// <exception cref="OrleansConfigurationException">The section has another setting.</exception>
    public static void CheckKeys(IConfigurationSection section, params string[] keys)
    {
        var others = section.GetChildren().ExceptBy([.. keys, "ProviderType"], static child => child.Key, StringComparer.OrdinalIgnoreCase);
        if (others.FirstOrDefault() is { } unknown)
        {
            throw new OrleansConfigurationException(
                $"{unknown.Path} is not a setting of this provider. It has: {string.Join(", ", keys)}.");
        }
    }

    /// <summary>Returns the action that applies the settings which all providers have.</summary>
    /// <exception cref="OrleansConfigurationException">The section has a setting that is none of these or of the further keys.</exception>
    public static Action<CoordinationProviderOptions> Read(IConfigurationSection section, params string[] furtherKeys)
    {
        CheckKeys(section, [nameof(CoordinationProviderOptions.Prefix), ServiceKey, .. furtherKeys]);
        return options =>
        {
            options.Prefix = section[nameof(options.Prefix)] ?? options.Prefix;
            if (section[ServiceKey] is { Length: > 0 } key)
            {
                options.Client = services => FindClient(services, key) ?? throw new OrleansConfigurationException(
                    $"{section.Path}:{ServiceKey} is \"{key}\", but no {nameof(CoordinationClient)} is registered with that key. Register "
                    + "one, or remove the setting to use the client of the host.");
            }
        };
    }

    /// <summary>Aspire's key is the name of a connection string, for which its integration registers the host's client.</summary>
    private static CoordinationClient? FindClient(IServiceProvider services, string key) =>
        services.GetKeyedService<CoordinationClient>(key)
        ?? (services.GetService<IConfiguration>()?.GetConnectionString(key) is null ? null : services.GetService<CoordinationClient>());
}
