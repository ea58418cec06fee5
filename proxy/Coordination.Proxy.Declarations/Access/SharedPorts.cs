namespace Coordination.Proxy;

/// <summary>Closes a route that would bypass a rule, because an instance gives a protected port a second name.</summary>
internal static class SharedPorts
{
    private const string Reason = "it refuses all requests, because its port has the same number as that of a protected route. "
        + "Set \"strip\": false on it, or use a separate port.";

    /// <summary>Returns the route, which is closed if necessary.</summary>
    /// <param name="route">The route.</param>
    /// <param name="instances">The instances of its service that can get requests.</param>
    /// <param name="findAddress">Returns the URL of an instance's named port, or of its main port for null.</param>
    /// <param name="refusals">Receives the reason.</param>
    public static RouteDeclaration Close<T>(
        RouteDeclaration route, IEnumerable<T> instances, Func<T, string?, string?> findAddress, List<Refusal> refusals)
    {
        if (route.Rules.Protection is not { ReservedPorts: [_, ..] reserved } || !instances.Any(one =>
            findAddress(one, route.Rules.Port) is { } url && reserved.Any(port => findAddress(one, port.Length == 0 ? null : port) == url)))
        {
            return route;
        }

        refusals.Add(new Refusal($"route {route.Name}", route.Source, Reason) { Service = route.Service });
        return route.With(RouteProtection.Closed);
    }
}
