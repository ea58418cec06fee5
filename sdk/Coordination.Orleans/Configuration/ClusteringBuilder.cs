using Coordination.Orleans;
using Microsoft.Extensions.Configuration;
using Orleans;
using Orleans.Hosting;
using Orleans.Providers;

[assembly: RegisterProvider(ProviderSection.Type, "Clustering", "Silo", typeof(ClusteringBuilder))]
[assembly: RegisterProvider(ProviderSection.AspireType, "Clustering", "Silo", typeof(ClusteringBuilder))]
[assembly: RegisterProvider(ProviderSection.Type, "Clustering", "Client", typeof(ClusteringBuilder))]
[assembly: RegisterProvider(ProviderSection.AspireType, "Clustering", "Client", typeof(ClusteringBuilder))]

namespace Coordination.Orleans;

/// <summary>Adds the clustering that the configuration selects.</summary>
internal sealed class ClusteringBuilder : IProviderBuilder<ISiloBuilder>, IProviderBuilder<IClientBuilder>
{
    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseCoordinationClustering(ProviderSection.Read(configurationSection));

    /// <inheritdoc/>
    public void Configure(IClientBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseCoordinationClustering(ProviderSection.Read(configurationSection));
}
