namespace Coordination.Proxy;

/// <summary>
/// Decides which declared routes are used, and in which order. Of several routes for exactly the same requests, only one is used, which is
/// the same in every proxy. Equally specific routes get a fixed order. A pure function.
/// </summary>
internal static class RouteTable
{
    /// <summary>Returns the routes that are used. Those with a lower order are matched first.</summary>
    /// <param name="declarations">All declared routes.</param>
    /// <param name="refusals">Receives the rejected ones.</param>
    public static List<(RouteDeclaration Route, int Order)> Arrange(
        IEnumerable<RouteDeclaration> declarations, ICollection<Refusal> refusals)
    {
        List<(RouteDeclaration Route, int Order)> used = [];
        List<Refusal> found = [];
        HashSet<string> ids = new(StringComparer.OrdinalIgnoreCase);
        Dictionary<(int Order, string Requests), RouteDeclaration> winners = [];
        HashSet<string> taken = new(StringComparer.Ordinal);
        Dictionary<(string Path, int Rank, string Host), int> ties = [];
        HashSet<string> closed = new(StringComparer.OrdinalIgnoreCase);
        var ordered = ByPrecedence(declarations).ToList();
        foreach (var route in ordered)
        {
            var rank = RouteRank.Of(route);
            var rivals = RivalsOf(route, rank);
            var position = rivals.Max(rival => ties.GetValueOrDefault(rival));
            var requests = RequestsOf(route);
            var obstacle = winners.GetValueOrDefault((route.Order, requests)) is { } winner ? RouteConflict.ExplainRefused(route, winner)
                : route is { IsRemoved: true, Service: not RouteReservations.Service } && taken.Contains(requests)
                    ? "a service that has instances takes the same requests."
                : !ids.Add(route.Id) ? "another route has the same name."
                : position >= RouteRank.TiesMax ? $"{RouteRank.TiesMax} other routes are equally specific."
                : null;
            if (obstacle is not null)
            {
                if (!route.IsRemoved)
                {
                    found.Add(new Refusal($"route {route.Name}", route.Source, obstacle) { Service = route.Service });
                }

                // Without a winner that takes the same requests, another route of the service would.
                if (route.IsRestricted && !winners.ContainsKey((route.Order, requests)) && closed.Add(route.Service))
                {
                    var reason = ClosedReason(route.Name);
                    found.Add(new Refusal($"service {route.Service}", route.Source, reason) { Service = route.Service });
                }

                continue;
            }

            winners.Add((route.Order, requests), route);
            taken.Add(requests);
            foreach (var rival in rivals)
            {
                ties[rival] = position + 1;
            }

            used.Add((route, rank + position));
        }

        var hiding = HiddenRoutes.Find(used.OrderBy(route => route.Order).Select(route => route.Route));
        found.AddRange(hiding.Select(static one => RouteConflict.ReportHidden(one.Key, one.Value)));
        if (hiding.Keys.Any(route => !ReferenceEquals(Yield(route), route)))
        {
            return Arrange(ordered.ConvertAll(Yield), refusals);
        }

        found.ForEach(refusals.Add);

        return used.ConvertAll(one => closed.Contains(one.Route.Service) ? (one.Route.With(RouteProtection.Closed), one.Order) : one);

        // The route of a stopped service stays until the service is retired, and must not hide a running one because of its order.
        RouteDeclaration Yield(RouteDeclaration route) => route is { IsRemoved: true, Service: not RouteReservations.Service }
            && hiding.GetValueOrDefault(route)?.Max(static hidden => hidden.Route.Order) is { } order && order > route.Order
                ? route with { Order = order }
                : route;
    }

    /// <summary>Returns why a service is closed after one of its rules was left out.</summary>
    public static string ClosedReason(string route) => $"it gets no requests, because its route '{route}' has rules and cannot be used.";

    /// <summary>
    /// Sorts the routes so that the first of several routes for the same requests gets them. The order only depends on the declarations,
    /// not on time or on the proxy: a service does not lose its requests because another one registers an instance or restarts.
    /// </summary>
    private static IEnumerable<RouteDeclaration> ByPrecedence(IEnumerable<RouteDeclaration> declarations) => declarations
        .OrderBy(route => route.IsRemoved)
        .ThenByDescending(route => route.IsFromDocument)
        .ThenByDescending(route => AccessCheck.IsRestricted(route.Rules.Access))
        .ThenBy(route => route.Registry, StringComparer.Ordinal)
        .ThenByDescending(route => route.HasOwnPath)
        .ThenBy(route => route.Id, StringComparer.Ordinal);

    /// <summary>
    /// Returns the groups of equally specific routes that may match the same requests. Wildcards may overlap, so they form one group.
    /// </summary>
    private static (string Path, int Rank, string Host)[] RivalsOf(RouteDeclaration route, int rank)
    {
        var path = route.Path.ToUpperInvariant();
        return route.Hosts.Count == 0 || route.Hosts.Any(host => host.StartsWith('*'))
            ? [(path, rank, string.Empty)]
            : [.. route.Hosts.Select(host => (path, rank, host))];
    }

    /// <summary>Returns the same text for routes that match the same requests. Paths are matched case-insensitively.</summary>
    private static string RequestsOf(RouteDeclaration route) => string.Join(
        '\n',
        [
            route.Path.ToUpperInvariant(), .. route.Hosts.Order(StringComparer.Ordinal), "headers",
            .. route.Headers.OrderBy(header => header.Key, StringComparer.OrdinalIgnoreCase)
                .Select(header => $"{header.Key.ToUpperInvariant()}={header.Value}"),
            "methods",
            .. route.Methods.Order(StringComparer.Ordinal),
        ]);
}
