using System.Net;

namespace Coordination.Recipes;

/// <summary>A host and port in one spelling, for comparisons.</summary>
internal readonly record struct HostPort(string Host, int Port)
{
    public static HostPort Of(Uri url) => Of(url.IdnHost, url.Port);

    /// <summary>Returns the main port and the named ports of an instance.</summary>
    public static IEnumerable<HostPort> AllOf(ServiceInstance instance) =>
        instance.Ports.Values.Append(instance.Port).Where(static port => port != 0).Distinct().Select(port => Of(instance.Address, port));

    private static HostPort Of(string host, int port) =>
        new(IPAddress.TryParse(host, out var address) ? address.ToString() : host.ToLowerInvariant(), port);
}
