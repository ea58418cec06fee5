using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Http;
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

    /// <summary>Returns the choice of instances for a request; null if its URL is not that of a service in this registry.</summary>
    public ServiceCall? FindCall(Uri url, HttpRequestMessage request) =>
        url.HostNameType is not (UriHostNameType.IPv4 or UriHostNameType.IPv6)
        && ServiceEndpointQuery.TryParse(url.GetLeftPart(UriPartial.Authority), out var query)
        && registry.Find(query) is var (service, role)
            ? new ServiceCall(service, role, query, options, request)
            : null;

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
