using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Coordination.Client.Hosting;

/// <summary>
/// Fills settings from configuration. .NET's binder reads everything but the endpoints: it takes only URLs, and no list in one string.
/// </summary>
internal static class SettingsReader
{
    /// <summary>A setting of the host in the same section. It also applies to clients that have no settings.</summary>
    public const string RunHostedServices = "RunHostedServices";

    public static void Read(IConfiguration configuration, CoordinationSettings settings)
    {
        new WithoutEndpoints(configuration).Bind(settings);
        settings.Misspelt.AddRange(MisspeltSettings.Find(configuration));
        if (ConfiguredList.Find(configuration.GetSection(nameof(CoordinationSettings.Endpoints))) is { } endpoints)
        {
            ReplaceEndpoints(settings, endpoints);
        }
    }

    public static void ReplaceEndpoints(CoordinationSettings settings, IEnumerable<string> endpoints)
    {
        settings.HasConfiguredEndpoints = true;
        settings.Endpoints.Clear();
        settings.TextEndpoints.Clear();
        foreach (var endpoint in endpoints)
        {
            if (Uri.TryCreate(endpoint, UriKind.RelativeOrAbsolute, out var address))
            {
                settings.Endpoints.Add(address);
            }
            else
            {
                settings.TextEndpoints.Add(endpoint);
            }
        }
    }

    private sealed class WithoutEndpoints(IConfiguration configuration) : IConfiguration
    {
        private static readonly IConfiguration Empty = new ConfigurationBuilder().Build();

        public string? this[string key]
        {
            get => configuration[key];
            set => configuration[key] = value;
        }

        public IEnumerable<IConfigurationSection> GetChildren() => configuration.GetChildren().Where(child => !IsEndpoints(child.Key));

        public IChangeToken GetReloadToken() => configuration.GetReloadToken();

        public IConfigurationSection GetSection(string key) => (IsEndpoints(key) ? Empty : configuration).GetSection(key);

        private static bool IsEndpoints(string key) =>
            key.Equals(nameof(CoordinationSettings.Endpoints), StringComparison.OrdinalIgnoreCase);
    }
}
