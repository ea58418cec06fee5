namespace Coordination.Proxy;

/// <summary>
/// Keeps the requests of an application without a route from falling to the broader route of another application. A pure function.
/// </summary>
internal static class RouteReservations
{
    /// <summary>The service that reports show for a reservation. Its requests get 503.</summary>
    public const string Service = "(reserved)";

    public const string Reason = "These requests belong to an application that has no instance for them.";

    /// <summary>Returns a route for each grant whose requests another application could get. It comes just before that route.</summary>
    /// <param name="owners">The applications.</param>
    /// <param name="routes">The permitted routes, with those of the document.</param>
    public static IEnumerable<RouteDeclaration> Of(KnownOwners owners, IReadOnlyList<RouteDeclaration> routes)
    {
        if (owners.All.Count < 2)
        {
            return [];
        }

        var byService = owners.All.SelectMany(static owner => owner.GetServiceNames(), static (owner, service) => (owner, service))
            .ToLookup(static one => one.service, static one => one.owner.Application, StringComparer.OrdinalIgnoreCase);
        var served = routes.SelectMany(RouteClaim.Of, static (route, claim) => (Route: route, Claim: claim))
            .ToLookup(static one => one.Claim.Path, StringComparer.OrdinalIgnoreCase);
        return
            from owner in owners.All
            where owner.Registry.Length == 0
            from grant in owner.Owned.Routes.Select(RouteClaim.Find).OfType<RouteClaim>()
            let winner = PrefixesOf(grant.Path).SelectMany(path => served[path])
                .Where(one => one.Claim.Host is null || (grant.Host is not null && HostNames.Includes(one.Claim.Host, grant.Host)))
                .Select(static one => one.Route)
                .Where(route => route is { Headers.Count: 0, Methods.Count: 0 } || IsForeign(route, owner))
                .MinBy(route => (RouteRank.Of(route), IsForeign(route, owner)))
            where winner is not null && IsForeign(winner, owner)
            select new RouteDeclaration
            {
                Name = $"reserved/{grant}",
                Service = Service,
                Path = grant.Path,
                Hosts = grant.Host is null ? [] : [grant.Host],
                Order = winner.Order,
                IsRemoved = true,
                Source = $"the application {owner.Application}",
            };

        bool IsForeign(RouteDeclaration route, KnownOwner owner) =>
            !route.IsFromDocument && byService[route.Service].Any() && !byService[route.Service].Contains(owner.Application);
    }

    private static IEnumerable<string> PrefixesOf(string path) =>
        Enumerable.Range(1, path.Length).Where(end => end == 1 || end == path.Length || path[end] == '/').Select(end => path[..end]);
}
