using System.Net;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Creates the endpoints of instances.</summary>
internal static class InstanceEndpoints
{
    /// <summary>The approximate number of endpoints for instances with different weights.</summary>
    private const int WeightedCount = 100;

    /// <summary>Each instance gets at least one endpoint, so many instances need more endpoints to keep their shares.</summary>
    private const int WeightedCountPerInstance = 10;

    /// <summary>Returns the endpoints for users of .NET's resolver, in the order in which they get requests.</summary>
    /// <param name="instances">The instances.</param>
    /// <param name="query">The URL.</param>
    /// <param name="allowed">The schemes of the URL that the application allows, in order of preference.</param>
    public static IEnumerable<ServiceEndpoint> Create(
        IReadOnlyList<ServiceInstance> instances, ServiceEndpointQuery query, IReadOnlyList<string> allowed)
    {
        var selected = Select(instances, query, allowed).ToList();
        return Order(selected.ConvertAll(static one => one.Instance)).Select(instance => ServiceEndpoint.Create(
            query.IncludedSchemes.Count < 2
                ? AddressOf(instance)
                : new UriEndPoint(new UriBuilder(selected[0].Scheme, instance.Address, instance.Port > 0 ? instance.Port : -1).Uri)));
    }

    /// <summary>
    /// Returns the instances for a URL, each with the port and the scheme to call. With several schemes in the URL, such as
    /// <c>https+http</c>, only the instances with the first possible one are used. A URL with TLS is never called without it.
    /// </summary>
    public static IEnumerable<(ServiceInstance Instance, string Scheme, bool IsNamedPort)> Select(
        IReadOnlyList<ServiceInstance> instances, ServiceEndpointQuery query, IReadOnlyList<string> allowed)
    {
        // Fall back to the main port if no instance has a port with this name.
        List<ServiceInstance> atPort = query.EndpointName is { } port
            ? [.. instances.Select(instance => NamedPorts.FindAt(instance, port)).OfType<ServiceInstance>()]
            : [];
        var isNamed = atPort.Count > 0;
        instances = isNamed ? atPort : [.. instances.Where(static one => InstanceSettings.FindPathBase(one) is not null)];
        if (query.IncludedSchemes.Count > 1)
        {
            var first = allowed.FirstOrDefault(scheme => instances.Any(one => InstanceSettings.GetScheme(one) == scheme));
            return instances.Where(one => InstanceSettings.GetScheme(one) == first).Select(one => (one, first!, isNamed));
        }

        var asked = query.IncludedSchemes is [var only] ? only : string.Empty;
        return instances.Select(one => (InstanceSettings.GetScheme(one), asked) switch
        {
            var (declared, _) when isNamed || declared == asked => (one, asked, isNamed),

            // A web server with both schemes registers the second one as a named port.
            _ when NamedPorts.FindAt(one, asked) is { } second => (second, asked, false),
            ("https", "http" or "ws") => (one, $"{asked}s", false),
            _ => (one, asked, false),
        });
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
    private static IEnumerable<ServiceInstance> Order(List<ServiceInstance> instances)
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

    private static EndPoint AddressOf(ServiceInstance instance) => IPAddress.TryParse(instance.Address, out var address)
        ? new IPEndPoint(address, instance.Port)
        : new DnsEndPoint(instance.Address, instance.Port);
}
