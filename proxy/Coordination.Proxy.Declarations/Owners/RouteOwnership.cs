using System.Runtime.CompilerServices;

namespace Coordination.Proxy;

/// <summary>
/// Rejects the routes of instances that would take requests from an application or from the document; see docs/operations/applications.md.
/// It only removes routes, and never one of the document, so it cannot open a protected service. Thread-safe.
/// </summary>
internal sealed class RouteOwnership(KnownOwners owners, ProxyDocument document)
{
    private readonly ConditionalWeakTable<RouteDeclaration, StrongBox<string?>> _obstacles = [];

    private readonly ILookup<string, KnownOwner> _byService = owners.All
        .SelectMany(static owner => owner.GetServiceNames(), static (owner, service) => (owner, service))
        .ToLookup(static one => one.service, static one => one.owner, StringComparer.OrdinalIgnoreCase);

    private readonly Rival[] _rivals =
    [
        .. owners.All.OrderBy(static owner => owner.Application, StringComparer.Ordinal).SelectMany(
            static owner => owner.Owned.Routes.Select(RouteClaim.Find).OfType<RouteClaim>(),
            static (owner, claim) => new Rival(claim, owner, null)),
        .. document.Routes.SelectMany(RouteClaim.Of, static (route, claim) => new Rival(claim, null, route)),
    ];

    /// <summary>Returns whether it was made from these sources.</summary>
    public bool IsFor(KnownOwners otherOwners, ProxyDocument otherDocument) =>
        ReferenceEquals(owners, otherOwners) && ReferenceEquals(document, otherDocument);

    /// <summary>Returns the routes that their services may declare.</summary>
    /// <param name="routes">The routes of instances, and default routes.</param>
    /// <param name="refusals">Receives the rejected ones.</param>
    public List<RouteDeclaration> Filter(IEnumerable<RouteDeclaration> routes, ICollection<Refusal> refusals)
    {
        List<RouteDeclaration> permitted = [];
        foreach (var route in routes.Where(route => !route.IsRemoved || !owners.Abandoned.Contains(route.Service)))
        {
            if (owners.All.Count == 0 || _obstacles.GetValue(route, one => new(FindObstacle(one))).Value is not { } obstacle)
            {
                permitted.Add(route);
            }
            else if (!route.IsRemoved)
            {
                refusals.Add(new Refusal($"route {route.Name}", route.Source, obstacle) { Service = route.Service });
            }
        }

        RemoveBeyondBudgets(permitted, refusals);
        return permitted;
    }

    /// <summary>Keeps each application's first routes by name, so that all proxies choose the same ones.</summary>
    private void RemoveBeyondBudgets(List<RouteDeclaration> routes, ICollection<Refusal> refusals)
    {
        if (owners.All.All(static owner => owner.Owned.MaxRoutes is null))
        {
            return;
        }

        var owned =
            from route in routes
            where !route.IsRemoved
            from owner in _byService[route.Service]
            where owner.Owned.MaxRoutes is not null && owner.Registry == route.Registry
            group route by owner;
        HashSet<RouteDeclaration> excess = new(ReferenceEqualityComparer.Instance);
        foreach (var group in owned)
        {
            var (name, limit) = (group.Key.Application, (int)Math.Clamp(group.Key.Owned.MaxRoutes!.Value, 0, int.MaxValue));
            var reason = $"the application '{name}' has more routes than its budget routes={limit}. Raise it with "
                + $"'coordctl app budget {name} routes={group.Count()}'.";
            foreach (var route in group.OrderBy(static route => route.Name, StringComparer.Ordinal).Skip(limit).Where(excess.Add))
            {
                refusals.Add(new Refusal($"route {route.Name}", route.Source, reason) { Service = route.Service });
            }
        }

        routes.RemoveAll(excess.Contains);
    }

    private string? FindObstacle(RouteDeclaration route)
    {
        // The route of a removed service no longer says which site has declared it.
        var own = _byService[route.Service].Where(owner => route.IsRemoved || Applies(owner, route)).ToList();
        if (own.Count > 0 && route.Order < 0)
        {
            return $"the application '{own[0].Application}' may not set {MetadataKeys.Order} below 0. Use a route in the document.";
        }

        var granted = _rivals.Where(rival => rival.Owner is { } owner && own.Contains(owner)).Select(static rival => rival.Claim).ToList();
        foreach (var wanted in RouteClaim.Of(route))
        {
            var grant = granted.Where(claim => claim.Includes(wanted)).MaxBy(static claim => claim.Specificity);
            if (own.Count > 0 && grant is null)
            {
                return $"the application '{own[0].Application}' lacks the grant 'serve {wanted}'.";
            }

            var taken = Array.Find(_rivals, rival => rival.Claim.Overlaps(wanted) && IsForeign(rival, route, own)
                && Binds(rival, wanted, grant) && CanWin(route, wanted.Host, rival));
            if (taken is not null)
            {
                var who = own.Count > 0 ? $"the application '{own[0].Application}'" : $"the service '{route.Service}'";
                var victim = taken.Owner is { } owner ? $"the application '{owner.Application}'" : $"the route '{taken.Route!.Id}'";
                return $"{who} would take requests for {taken.Claim} from {victim}.";
            }
        }

        return null;
    }

    /// <summary>The applications of other registries cannot restrict the services of the first one.</summary>
    private static bool Applies(KnownOwner owner, RouteDeclaration route) => owner.Registry.Length == 0 || owner.Registry == route.Registry;

    private static bool IsForeign(Rival rival, RouteDeclaration route, List<KnownOwner> own) => rival.Owner is { } owner
        ? Applies(owner, route) && !own.Contains(owner)
        : !own.Exists(one => one.GetServiceNames().Contains(rival.Route!.Service, StringComparer.OrdinalIgnoreCase));

    /// <summary>
    /// A grant takes precedence over less specific routes and grants. A service without an owner only stays out of the paths of
    /// applications, and <c>/</c> without a host leaves all other routes to it.
    /// </summary>
    private static bool Binds(Rival rival, RouteClaim wanted, RouteClaim? grant) => grant is not null
        ? rival.Claim.Specificity.CompareTo(grant.Specificity) >= 0
        : rival.Owner is not null
            && (rival.Claim is { Host: null, Path: "/" } ? wanted == rival.Claim : rival.Claim.IncludesPathOf(wanted));

    /// <summary>Returns whether a route can come first for a request that both match. A rival's order above 0 is ignored.</summary>
    private static bool CanWin(RouteDeclaration route, string? host, Rival rival)
    {
        if (route.Order < 0 || rival.Route?.Order < route.Order)
        {
            return route.Order < (rival.Route?.Order ?? 0);
        }

        var other = rival.Claim.Host;
        if (KindOf(host) != KindOf(other))
        {
            return KindOf(host) > KindOf(other);
        }

        // A port or a longer wildcard is more specific, and a route whose other hosts include a wildcard is less so.
        if (host?.Length > other?.Length || (rival.Route is { } mixed && HasWildcard(mixed) && !HasWildcard(route)))
        {
            return true;
        }

        var rank = RouteRank.Of(route with { Order = 0, Hosts = [] });
        return rival.Route is { } declared
            ? rank < RouteRank.Of(declared with { Order = 0, Hosts = [] })
            : route.Path.Length >= rival.Claim.Path.Length;
    }

    private static int KindOf(string? host) => host is null ? 0 : host.StartsWith('*') ? 1 : 2;

    private static bool HasWildcard(RouteDeclaration route) => route.Hosts.Any(static host => host.StartsWith('*'));

    /// <summary>Requests that belong either to an application or to a route of the document.</summary>
    private sealed record Rival(RouteClaim Claim, KnownOwner? Owner, RouteDeclaration? Route);
}
