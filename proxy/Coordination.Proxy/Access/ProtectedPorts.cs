using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Keeps TCP connections, and routes to other named ports, away from the ports that routes with access rules lead to.</summary>
internal static class ProtectedPorts
{
    /// <summary>Returns whether a URL of an instance is protected. URLs are compared because several names can have one port.</summary>
    public static bool Contains(ServicePolicy policy, DestinationState destination, string url) =>
        Contains(policy.ProtectedPorts ?? [], destination.Model.Config, url);

    /// <summary>Closes a route that would bypass a rule at one of a service's destinations.</summary>
    public static RouteDeclaration CloseIfShared(RouteDeclaration route, ClusterConfig? cluster, List<Refusal> refusals) =>
        SharedPorts.Close(route, cluster?.Destinations?.Values ?? [], DestinationTraits.FindAddress, refusals);

    /// <summary>Reports the TCP routes whose connections are refused.</summary>
    public static IEnumerable<Refusal> FindRefusals(ProxyDocument document, IEnumerable<TcpRoute> routes) =>
        from route in routes
        let target = TcpSelection.Find(route.Service)!
        where document.Services.GetValueOrDefault(target.Service)?.ProtectedPorts?.Contains(target.Port ?? string.Empty) == true
        select new Refusal(
            $"TCP port {route.Listen}", "--tcp",
            $"its connections are refused, because they would bypass the access rules of the service '{target.Service}'. "
            + "Forward them to another named port.");

    private static bool Contains(IReadOnlyList<string> ports, DestinationConfig destination, string url) =>
        ports.Any(port => DestinationTraits.FindAddress(destination, port.Length == 0 ? null : port) == url);
}
