using System.Diagnostics.CodeAnalysis;
using System.Net;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Creates a provider for each URL that can name a service.</summary>
internal sealed class RegistryEndpointProviderFactory(FollowedRegistry registry, ServiceDiscoveryOptions options)
    : IServiceEndpointProviderFactory, IDisposable
{
    private const string Localhost = "localhost";

    public FollowedRegistry Registry => registry;

    /// <inheritdoc/>
    public bool TryCreateProvider(ServiceEndpointQuery query, [NotNullWhen(true)] out IServiceEndpointProvider? provider)
    {
        provider = CanBeService(query.ServiceName)
            ? new RegistryEndpointProvider(registry, query, options.ApplyAllowedSchemes(query.IncludedSchemes))
            : null;
        return provider is not null;
    }

    /// <summary>
    /// Excludes the instance at an address, because it accepted no connection. Returns false if no other instance is left.
    /// </summary>
    /// <param name="request">The URL that names the service.</param>
    /// <param name="address">The URL that the request was sent to.</param>
    public bool TryAvoid(Uri request, Uri address) =>
        ServiceEndpointQuery.TryParse(request.GetLeftPart(UriPartial.Authority), out var query)
        && registry.TryAvoid(query.ServiceName, address);

    /// <summary>Returns a message if the registry has no instance for a URL; otherwise null.</summary>
    public string? FindMissing(Uri request) => ServiceEndpointQuery.TryParse(request.GetLeftPart(UriPartial.Authority), out var query)
        ? registry.FindMissing(query.ServiceName)
        : null;

    /// <inheritdoc/>
    public void Dispose() => registry.Dispose();

    /// <summary>Returns false for hosts that never need the registry: IP addresses, and the names of this machine (RFC 6761).</summary>
    private static bool CanBeService(string host) =>
        host.Length > 0
        && !IPAddress.TryParse(host, out _)
        && !host.Equals(Localhost, StringComparison.OrdinalIgnoreCase)
        && !host.EndsWith($".{Localhost}", StringComparison.OrdinalIgnoreCase);
}
