using System.Globalization;

namespace Coordination.Proxy;

/// <summary>Explains why a route gets no requests: which service gets them, and what to change.</summary>
internal static class RouteConflict
{
    private const int NamesMax = 5;

    /// <summary>Explains why a route is not used.</summary>
    /// <param name="route">The route.</param>
    /// <param name="winner">The route that takes the same requests.</param>
    public static string ExplainRefused(RouteDeclaration route, RouteDeclaration winner)
    {
        var requests = RequestsOf(route, route.Hosts);
        if (winner.IsFromDocument)
        {
            return $"the route '{winner.Name}' of the configuration document sends {requests} to the service '{winner.Service}'. "
                + "Change or remove one of the two routes if this is not intended.";
        }

        if (winner.Registry != route.Registry)
        {
            return $"{requests} go to the service '{winner.Service}', whose registry comes first. "
                + "Declare another path, or add a route to the configuration document.";
        }

        return winner.HasOwnPath
            ? $"{requests} belong to the service '{winner.Service}', since its name is the path. Change {MetadataKeys.Path} of the service "
                + $"'{route.Service}'. To send it these requests on purpose, add a route to the configuration document."
            : $"the service '{winner.Service}' declares a route for {requests}, too, and the service whose name sorts first gets them. "
                + $"Change {MetadataKeys.Path}, {MetadataKeys.Host} or {MetadataKeys.Header} of one of the two services.";
    }

    /// <summary>Reports routes that are used but get no requests.</summary>
    /// <param name="winner">The route that takes their requests.</param>
    /// <param name="hidden">The routes, each with the hosts for which it gets none.</param>
    public static Refusal ReportHidden(RouteDeclaration winner, IReadOnlyList<(RouteDeclaration Route, IReadOnlyList<string> Hosts)> hidden)
    {
        var (first, hosts) = hidden[0];
        var requests = hidden.Count == 1 ? RequestsOf(first, hosts) : "their requests";
        var cause = winner.Order < first.Order
            ? string.Create(CultureInfo.InvariantCulture, $"since its order is {winner.Order}. Change the order if this is not intended.")
            : "since its name sorts first. Change the hosts of one of the two routes.";
        return new Refusal(
            hidden.Count == 1 ? $"route {first.Name}" : $"routes {Join(hidden.Select(route => route.Route.Name).ToList())}",
            hidden.Count == 1 ? first.Source : "their declarations",
            $"the route '{winner.Name}' takes {requests} for the service '{winner.Service}', {cause}")
        {
            Service = first.Service,
        };
    }

    private static string RequestsOf(RouteDeclaration route, IReadOnlyList<string> hosts) => hosts.Count == 0
        ? $"requests for {route.Path}"
        : $"requests for {route.Path} on {Join(hosts)}";

    /// <summary>Joins names with commas. A long list is shortened, and ends with a count such as "and 3 more".</summary>
    public static string Join(IReadOnlyList<string> names) => names.Count <= NamesMax
        ? string.Join(", ", names)
        : string.Create(CultureInfo.InvariantCulture, $"{string.Join(", ", names.Take(NamesMax))} and {names.Count - NamesMax} more");
}
