using System.Globalization;

namespace Coordination.Proxy;

/// <summary>
/// The route that a request gets, and why others do not. In the proxy, ASP.NET Core matches the same table; a test compares the results.
/// </summary>
internal sealed class RouteChoice
{
    private readonly RoutePreview _preview;
    private readonly SampleRequest _request;

    /// <summary>The method that a CORS preflight request announces; null for other requests.</summary>
    private readonly string? _announced;

    /// <summary>Whether routes match by that method. ASP.NET Core does so if any route for the path has methods and CORS.</summary>
    private readonly bool _matchesAnnounced;

    public RouteChoice(RoutePreview preview, SampleRequest request)
    {
        (_preview, _request) = (preview, request);
        _announced = request.Method == "OPTIONS" ? request.FindHeader("Access-Control-Request-Method")?.ToUpperInvariant() : null;
        _matchesAnnounced = _announced is { Length: > 0 } && request.FindHeader("Origin") is not null
            && preview.Routes.Any(used => HasPath(used.Route) && TakesPreflights(used.Route));
        var matching = preview.Routes.Where(used => HasPath(used.Route) && FindMismatch(used.Route) is null).ToList();
        Route = matching.Count == 0 ? null
            : matching.Exists(static used => used.Route is { Rules.Protection: not null, Hosts.Count: > 0 })
                ? matching.MinBy(used => RouteRank.WithHost(used.Order, SpecificityOf(used.Route), used.Route.Rules)).Route
            : matching.MinBy(used => RouteRank.WithHostKind(used.Order, SpecificityOf(used.Route))).Route;
    }

    /// <summary>Gets the route; null if none matches.</summary>
    public RouteDeclaration? Route { get; }

    /// <summary>Gets a value that indicates whether the proxy responds to the request as a CORS preflight.</summary>
    public bool IsPreflight => _announced is not null && Route is { Rules: { Cors: not null, Redirect: null } };

    /// <summary>Gets the response that the route sends to every client, whatever its address and credentials; null for none.</summary>
    public AccessRefusal? Refusal => Route switch
    {
        null or { Rules.Redirect: not null } => null,
        { Service: RouteReservations.Service } => new(StatusCodes.Status503ServiceUnavailable, RouteReservations.Reason),
        _ when IsPreflight => null,
        _ when PathTraversal.IsLeft(_request.Path.Value!, Route.Pattern) => new(StatusCodes.Status400BadRequest, PathTraversal.Reason),
        { Rules: { Protection.IsClosed: true } or { Protection: not null, Access: null } } => AccessRefusal.Closed,
        { Rules.Protection: { } protection } => new ReservedPaths(protection.ReservedPaths, protection.ExactPrefix).Check(_request.Path),
        _ => null,
    };

    /// <summary>Gets the path and query that an instance receives; null if the request is not forwarded.</summary>
    public string? InstanceTarget
    {
        get
        {
            if (Route is not { Rules.Redirect: null } || IsPreflight || Refusal is not null)
            {
                return null;
            }

            // The path is decoded, and ToUriComponent would take a percent sign in it for an escape sequence.
            var rest = _request.Path.Value![Route.RemovedPrefix.Length..].Replace("%", "%25", StringComparison.Ordinal);
            var path = RequestTarget.RestorePath(new PathString(rest.Length == 0 ? "/" : rest).ToUriComponent(), _request.SentPath);
            return path + _request.Target[_request.SentPath.Length..];
        }
    }

    /// <summary>Returns the other routes for the path, each with the reason why it has lost. Without any such route, returns all.</summary>
    public IEnumerable<(RouteDeclaration Route, string Reason)> GetLosers()
    {
        var rivals = _preview.Declared.Where(HasPath).ToList();
        var used = _preview.Routes.Select(static one => one.Route).ToHashSet(ReferenceEqualityComparer.Instance);
        return from route in rivals.Count > 0 ? rivals : _preview.Declared
               where !ReferenceEquals(route, Route)
               orderby route.Id
               let reason = !HasPath(route) ? $"its path is {route.Path}"
                   : FindMismatch(route) ?? (used.Contains(route) ? Compare(route, Route!) : "it is not used, because of a conflict")
               select (route, reason);
    }

    private bool HasPath(RouteDeclaration route) => route.Path == "/" || _request.Path.StartsWithSegments(new PathString(route.Path));

    private int SpecificityOf(RouteDeclaration route) => RouteRank.SpecificityOf(route.Hosts, _request.Host, _request.Port);

    private string? FindMismatch(RouteDeclaration route) =>
        SpecificityOf(route) < 0 ? $"it is only for {RouteConflict.Join(route.Hosts)}"
        : _matchesAnnounced && !TakesPreflights(route) ? "another route for the path has methods and cors, so preflights need both"
        : route.Methods.Count > 0 && !route.Methods.Contains(_matchesAnnounced ? _announced : _request.Method)
            ? $"it is only for {RouteConflict.Join(route.Methods)}"
        : route.Headers.Where(header => !_request.HasHeader(header.Key, header.Value))
            .Select(static header => $"it needs the header {header.Key}: {header.Value}").FirstOrDefault();

    private string Compare(RouteDeclaration loser, RouteDeclaration winner) =>
        winner.Order != loser.Order ? string.Create(CultureInfo.InvariantCulture, $"its order {loser.Order} is higher than {winner.Order}")
        : SpecificityOf(winner) > SpecificityOf(loser) && (HasWildcard(winner) != HasWildcard(loser) || loser.Hosts.Count == 0
            || RouteRank.IsExact(SpecificityOf(winner)) || (winner.Rules.Protection ?? loser.Rules.Protection) is not null)
            ? "its host is less specific"
        : HasWildcard(loser) && !HasWildcard(winner) ? "one of its hosts is a wildcard"
        : winner.Path.Length > loser.Path.Length ? "its path is shorter"
        : winner.Headers.Count > loser.Headers.Count ? "it requires fewer headers"
        : winner.Methods.Count > 0 && loser.Methods.Count == 0 ? "it names no methods"
        : "it is equally specific. Routes of the document come first, then restricted ones, and then the names decide";

    private static bool TakesPreflights(RouteDeclaration route) => route is { Methods.Count: > 0, Rules.Cors: not null };

    private static bool HasWildcard(RouteDeclaration route) => route.Hosts.Any(static host => host.StartsWith('*'));
}
