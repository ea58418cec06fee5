using Coordination.Orleans;
using Microsoft.Extensions.Configuration;
using Orleans;
using Orleans.Hosting;
using Orleans.Providers;

[assembly: RegisterProvider(ProviderSection.Type, "GrainDirectory", "Silo", typeof(GrainDirectoryBuilder))]
[assembly: RegisterProvider(ProviderSection.AspireType, "GrainDirectory", "Silo", typeof(GrainDirectoryBuilder))]

namespace Coordination.Orleans;

/// <summary>Adds a grain directory that the configuration selects.</summary>
internal sealed class GrainDirectoryBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.AddCoordinationGrainDirectory(name!, ProviderSection.Read(configurationSection));
}
