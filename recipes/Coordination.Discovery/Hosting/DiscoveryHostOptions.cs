using System.Net;

namespace Coordination.Discovery;

/// <summary>The options of DNS, lists and Consul's API, which members and the proxy share. A part without an address is off.</summary>
internal sealed record DiscoveryHostOptions(
    DnsOptions Dns, IReadOnlyList<IPEndPoint> ListsListen, IReadOnlyList<IPEndPoint> ConsulListen, string ConsulDatacenter,
    string? ConsulNode, IReadOnlyDictionary<string, string> ConsulNodeMeta)
{
    public const ushort ConsulPortDefault = 8500;
    public const string ConsulDatacenterDefault = "dc1";
}
