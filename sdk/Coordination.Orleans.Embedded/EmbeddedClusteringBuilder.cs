using Coordination.Client.Hosting;
using Coordination.Orleans.Embedded;
using Coordination.Server;
using Microsoft.Extensions.Configuration;
using Orleans;
using Orleans.Hosting;
using Orleans.Providers;

[assembly: RegisterProvider(EmbeddedClusteringBuilder.Type, "Clustering", "Silo", typeof(EmbeddedClusteringBuilder))]
[assembly: RegisterProvider(EmbeddedClusteringBuilder.Type, "Clustering", "Client", typeof(EmbeddedClusteringBuilder))]

namespace Coordination.Orleans.Embedded;

/// <summary>Adds the embedded store if the configuration selects it. Silos and clients can share one section.</summary>
internal sealed class EmbeddedClusteringBuilder : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
{
    /// <summary>The value of <c>ProviderType</c>.</summary>
    public const string Type = "EmbeddedCoordination";

    private const string Tls = nameof(EmbeddedClusteringOptions.Tls);

    /// <summary>The options that are not functions.</summary>
    private static readonly string[] Keys =
    [
        .. from option in typeof(EmbeddedCoordinationOptions).GetProperties()
           where !option.PropertyType.IsSubclassOf(typeof(Delegate))
           select option.Name,
        Tls,
    ];

    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseEmbeddedCoordination(store =>
        {
            ProviderSection.CheckKeys(configurationSection, Keys);
            configurationSection.Bind(store);
            ReadList(configurationSection.GetSection(nameof(store.Seeds)), store.Seeds);
            ReadList(configurationSection.GetSection(nameof(store.InitialMembers)), store.InitialMembers);
            if (FindTls(configurationSection) is { } tls)
            {
                store.ConfigureNode = node => node with { PeerTls = tls };
            }
        });

    /// <inheritdoc/>
    public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseEmbeddedCoordinationClustering(store =>
        {
            ProviderSection.CheckKeys(configurationSection, Keys);
            ReadList(configurationSection.GetSection(nameof(store.Seeds)), store.Seeds);
            store.Tls = FindTls(configurationSection) ?? store.Tls;
        });

    private static TlsOptions? FindTls(IConfigurationSection section) =>
        section.GetSection(Tls).Get<TlsOptions>(static binder => binder.ErrorOnUnknownConfiguration = true);

    /// <summary>Replaces the binder's list, which has the arrays of all sources and lacks URLs in one text.</summary>
    private static void ReadList(IConfigurationSection section, IList<Uri> urls)
    {
        urls.Clear();
        foreach (var url in ConfiguredList.Find(section) ?? [])
        {
            urls.Add(new Uri(url, UriKind.RelativeOrAbsolute));
        }
    }
}
