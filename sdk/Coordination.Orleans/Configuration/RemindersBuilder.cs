using Coordination.Orleans;
using Microsoft.Extensions.Configuration;
using Orleans;
using Orleans.Hosting;
using Orleans.Providers;

[assembly: RegisterProvider(ProviderSection.Type, "Reminders", "Silo", typeof(RemindersBuilder))]
[assembly: RegisterProvider(ProviderSection.AspireType, "Reminders", "Silo", typeof(RemindersBuilder))]

namespace Coordination.Orleans;

/// <summary>Adds the reminders that the configuration selects.</summary>
internal sealed class RemindersBuilder : IProviderBuilder<ISiloBuilder>
{
    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection) =>
        builder.UseCoordinationReminders(ProviderSection.Read(configurationSection));
}
