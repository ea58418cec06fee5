using Coordination.Orleans;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Hosting;
using Orleans.Providers;
using Orleans.Storage;

[assembly: RegisterProvider(ProviderSection.Type, "GrainStorage", "Silo", typeof(GrainStorageBuilder))]
[assembly: RegisterProvider(ProviderSection.AspireType, "GrainStorage", "Silo", typeof(GrainStorageBuilder))]

namespace Coordination.Orleans;

/// <summary>Adds a grain storage that the configuration selects.</summary>
internal sealed class GrainStorageBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        const string SerializerKey = "SerializerKey";
        builder.AddCoordinationGrainStorage(name!, ProviderSection.Read(configurationSection, SerializerKey));
        if (configurationSection[SerializerKey] is { Length: > 0 } key)
        {
            builder.Services.AddOptions<CoordinationGrainStorageOptions>(name).Configure<IServiceProvider>(
                (options, services) => options.GrainStorageSerializer = services.GetRequiredKeyedService<IGrainStorageSerializer>(key));
        }
    }
}
