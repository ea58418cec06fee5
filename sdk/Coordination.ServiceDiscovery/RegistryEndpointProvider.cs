using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Returns the usable instances of one service. Each set of endpoints has a token that is cancelled when the next one arrives, so callers
/// learn of changes without polling. .NET's service discovery creates and disposes providers often, so the state is in
/// <see cref="FollowedRegistry"/>. Used by one caller at a time.
/// </summary>
internal sealed class RegistryEndpointProvider(FollowedRegistry registry, ServiceEndpointQuery query, IReadOnlyList<string> schemes)
    : IServiceEndpointProvider
{
    private FollowedService? _followed;

    /// <summary>The service whose leader or followers the host names.</summary>
    private FollowedService? _elected;

    /// <inheritdoc/>
    public async ValueTask PopulateAsync(IServiceEndpointBuilder endpoints, CancellationToken cancellationToken)
    {
        // An earlier provider, such as the configuration, has precedence.
        registry.SetOverridden(query, endpoints.Endpoints.Count > 0);
        if (endpoints.Endpoints.Count > 0)
        {
            return;
        }

        _followed ??= registry.Open(query.ServiceName);
        IReadOnlyList<ServiceInstance> ofRole = [];
        if (RoleName.Find(query.ServiceName) is { } name)
        {
            _elected ??= registry.Open(name.Service);
            var elected = await registry.GetStateAsync(_elected, cancellationToken).ConfigureAwait(false);
            endpoints.AddChangeToken(new CancellationChangeToken(elected.Replaced.Token));
            ofRole = name.Select(elected);
        }

        // A service with the whole name has precedence.
        var state = await registry.GetStateAsync(_followed, cancellationToken).ConfigureAwait(false);
        foreach (var endpoint in InstanceEndpoints.Create(state.Instances is { Count: > 0 } named ? named : ofRole, query, schemes))
        {
            endpoints.Endpoints.Add(endpoint);
        }

        endpoints.AddChangeToken(new CancellationChangeToken(state.Replaced.Token));
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        foreach (var service in new[] { _followed, _elected }.OfType<FollowedService>())
        {
            registry.Close(service);
        }

        (_followed, _elected) = (null, null);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public override string ToString() => $"Coordination registry, service {query.ServiceName}";
}
