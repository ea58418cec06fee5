using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Keeps TCP connections away from the ports that routes with access rules lead to, since the rules only check HTTP.</summary>
internal static class ProtectedPorts
{
    /// <summary>Returns whether a URL of an instance is protected. URLs are compared because several names can have one port.</summary>
    public static bool Contains(ServicePolicy policy, DestinationState destination, string url) =>
        policy.ProtectedPorts?.Any(port => DestinationTraits.FindAddress(destination, port.Length == 0 ? null : port) == url) == true;

    /// <summary>Reports the TCP routes whose connections are refused.</summary>
    public static IEnumerable<Refusal> FindRefusals(ProxyDocument document, IEnumerable<TcpRoute> routes) =>
        from route in routes
        let target = TcpSelection.Find(route.Service)!
        where document.Services.GetValueOrDefault(target.Service)?.ProtectedPorts?.Contains(target.Port ?? string.Empty) == true
        select new Refusal(
            $"TCP port {route.Listen}", "--tcp",
            $"its connections are refused, because they would bypass the access rules of the service '{target.Service}'. "
            + "Forward them to another named port.");
}
