using Orleans;

namespace Coordination.Orleans;

/// <summary>Checks the options of a provider before the silo or the client starts.</summary>
/// <param name="services">The services of the host.</param>
/// <param name="options">The options.</param>
/// <param name="provider">The provider, for messages.</param>
internal sealed class ProviderValidator(IServiceProvider services, CoordinationProviderOptions options, string provider)
    : IConfigurationValidator
{
    /// <summary>Gets the beginning of the provider's keys, including the namespace of its client.</summary>
    public string Prefix => $"{options.GetClient(services, provider).Root.Prefix}{options.Prefix}";

    /// <inheritdoc/>
    public void ValidateConfiguration() => options.GetClient(services, provider);
}
