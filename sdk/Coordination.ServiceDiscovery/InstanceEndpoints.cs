using System.Net;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Creates the endpoints of instances.</summary>
internal static class InstanceEndpoints
{
    /// <summary>
    /// The metadata with the scheme of an instance, as for the proxy (docs/reference/proxy.md). Without it, the scheme is http.
    /// </summary>
    private const string Scheme = "proxy.scheme";

    /// <summary>The approximate number of endpoints for instances with different weights.</summary>
    private const int WeightedCount = 100;

    /// <summary>Each instance gets at least one endpoint, so many instances need more endpoints to keep their shares.</summary>
    private const int WeightedCountPerInstance = 10;

    /// <summary>
    /// Returns the endpoints in the order in which they get requests. With several schemes in the URL, such as <c>https+http</c>, only the
    /// instances with the first possible scheme are used, and are called with it. Otherwise the scheme of the URL is used for all.
    /// </summary>
    /// <param name="instances">The instances.</param>
    /// <param name="query">The URL.</param>
    /// <param name="allowed">The schemes of the URL that the application allows, in order of preference.</param>
    public static IEnumerable<ServiceEndpoint> Create(
        IReadOnlyList<ServiceInstance> instances, ServiceEndpointQuery query, IReadOnlyList<string> allowed)
    {
        // Fall back to the main port if no instance has a port with this name.
        if (query.EndpointName is { } port && instances.Select(instance => NamedPorts.FindAt(instance, port)).OfType<ServiceInstance>()
            .ToList() is { Count: > 0 } atPort)
        {
            instances = atPort;
        }
        else if (query.IncludedSchemes is [var only])
        {
            // A web server with both schemes registers the second one as a named port.
            instances = [.. instances.Select(one => HasScheme(one, only) ? one : NamedPorts.FindAt(one, only) ?? one)];
        }

        if (query.IncludedSchemes.Count < 2)
        {
            return Order(instances).Select(static instance => ServiceEndpoint.Create(AddressOf(instance)));
        }

        var scheme = allowed.FirstOrDefault(scheme => instances.Any(instance => HasScheme(instance, scheme)));
        return Order([.. instances.Where(instance => scheme is not null && HasScheme(instance, scheme))])
            .Select(instance => ServiceEndpoint.Create(new UriEndPoint(
                new UriBuilder(scheme, instance.Address, instance.Port > 0 ? instance.Port : -1).Uri)));
    }

    /// <summary>Returns whether an instance has the address of a URL.</summary>
    public static bool IsAt(ServiceInstance instance, Uri address) =>
        (instance.Port == 0 || instance.Port == address.Port || instance.Ports.Any(port => port.Value == address.Port))
        && (IPAddress.TryParse(instance.Address, out var ip)
            ? IPAddress.TryParse(address.DnsSafeHost, out var other) && ip.Equals(other)
            : instance.Address.Equals(address.DnsSafeHost, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Returns an order in which each instance gets its share of requests, evenly distributed, since .NET selects endpoints in turn. An
    /// instance with weight 0 is used only if there are no others.
    /// </summary>
    private static IEnumerable<ServiceInstance> Order(IReadOnlyList<ServiceInstance> instances)
    {
        var weighted = instances.Where(static instance => instance.Weight > 0).ToList();
        if (weighted.Count == 0 || weighted.TrueForAll(instance => instance.Weight == weighted[0].Weight))
        {
            return weighted.Count == 0 ? instances : weighted;
        }

        var total = weighted.Sum(static instance => (double)instance.Weight);
        var endpoints = Math.Max(WeightedCount, WeightedCountPerInstance * (double)weighted.Count);
        return weighted
            .SelectMany(instance =>
            {
                var count = Math.Max(1, (int)Math.Round(instance.Weight * endpoints / total));
                return Enumerable.Range(0, count).Select(turn => (Instance: instance, Position: (turn + 0.5) / count));
            })
            .OrderBy(static turn => turn.Position).Select(static turn => turn.Instance);
    }

    private static bool HasScheme(ServiceInstance instance, string scheme) =>
        instance.Metadata.GetValueOrDefault(Scheme, Uri.UriSchemeHttp).Equals(scheme, StringComparison.OrdinalIgnoreCase);

    private static EndPoint AddressOf(ServiceInstance instance) => IPAddress.TryParse(instance.Address, out var address)
        ? new IPEndPoint(address, instance.Port)
        : new DnsEndPoint(instance.Address, instance.Port);
}
