using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Compares the routes of one protected service by the paths that its instances receive. A path belongs to the routes with the longest
/// matching prefix, whatever host, headers and method the client chooses, because the instance may not distinguish them. Immutable.
/// </summary>
internal sealed class ServiceRoutes(IReadOnlyList<RouteDeclaration> routes)
{
    private readonly (RouteDeclaration Route, string Rule)[] _restricted =
        [.. routes.Where(static route => route.IsRestricted).Select(static route => (route, RuleOf(route)))];

    private readonly string[] _headers =
        [.. routes.SelectMany(static one => AccessCheck.GetIdentityHeaders(one.Rules.Access)).Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>Returns what the routes protect.</summary>
    public IEnumerable<ProtectedPath> GetProtectedPaths()
    {
        // The hash is stored, so later releases must compute the same one.
        var hash = HashOf(string.Join('\n', routes.Select(static route => string.Join(
            '|', RuleOf(route), route.Path, route.InstancePath, route.Rules.Port, string.Join(',', route.Hosts),
            string.Join(',', route.Methods), string.Join(',', route.Headers.Select(static header => $"{header.Key}={header.Value}")))
            + (route.Order == 0 ? "" : FormattableString.Invariant($"|{route.Order}")))
            .Order(StringComparer.Ordinal)));
        var headers = _headers.Length == 0 ? null : string.Join(',', _headers);
        return _restricted.Select(static one => one.Route).Select(
            route => new ProtectedPath(route.Service, PortOf(route), route.InstancePath, hash, headers)
            {
                Route = route.Name,
                DenyOnly = AdmitsStrangers(route),
                Removed = route.RemovedPrefix.Length == 0 ? null : route.RemovedPrefix,
                Shared = routes.Any(other => (AdmitsStrangers(route) ? !other.IsRestricted : AdmitsStrangers(other))
                    && AreSame(PortOf(other), PortOf(route)) && AreSame(other.InstancePath, route.InstancePath)),
            });
    }

    /// <summary>Returns the hash of the rule that all restricted routes share; null if they differ.</summary>
    public string? FindOnlyRule() => _restricted.DistinctBy(static one => one.Rule).ToList() is [var only] ? only.Rule : null;

    /// <summary>Returns whether these routes have a rule for a path that another document protects, or do not lead to it.</summary>
    /// <param name="wanted">The path.</param>
    /// <param name="alias">Another name that the path's port is assumed to have; null for none.</param>
    public bool Covers(ProtectedPath wanted, string? alias = null)
    {
        // In a rejected version, the port or the name of its field can have a typo.
        var relevant = wanted.Pending && (wanted.Hash is null || !routes.Any(route => AreSame(PortOf(route), wanted.Port)))
            ? routes
            : [.. routes.Where(route => AreSame(PortOf(route), wanted.Port) || AreSame(PortOf(route), alias ?? wanted.Port))];
        if (FindOwners(relevant, wanted) is not { } owners)
        {
            return _restricted.Length > 0 && relevant.All(route => !IsBelow(route.InstancePath, wanted.Path)
                || (wanted.DenyOnly ? route.IsRestricted : !AdmitsStrangers(route)));
        }

        // A public route beside a restricted one is only right if the other document has one too, or already had this restricted route.
        return owners.All(route => Guards(route, wanted))
            || ((wanted.Shared || wanted is { Pending: true, Hash: null })
                && owners.Any(route => Guards(route, wanted)
                    && (!wanted.Pending || IsSameRoute(route, wanted))));
    }

    /// <summary>Returns whether a route for exactly the path and port of an earlier version has a rule, or opens it to all.</summary>
    public bool Declares(ProtectedPath earlier)
    {
        var ofPort = routes.Where(route => AreSame(PortOf(route), earlier.Port)).ToList();

        // An open /health that removes its prefix leads to all paths too, but says nothing about them.
        var exact = ofPort.FindAll(route => AreSame(route.InstancePath, earlier.Path)
            && (!AdmitsStrangers(route) || route.RemovedPrefix.Length == 0 || AreSame(route.RemovedPrefix, earlier.Removed ?? "")));
        var outer = ofPort.Where(route => AdmitsStrangers(route) && IsBelow(earlier.Path, route.InstancePath));
        return exact.Count > 0 && exact.TrueForAll(static route => route.Rules.Access is not null)
            && (exact.Exists(route => Guards(route, earlier))
                || (exact.Exists(TakesAllRequests) && outer.All(wide => exact.Exists(open => IsAsWide(open, wide)))));
    }

    /// <summary>Returns whether the service has rules, and no route for exactly a path.</summary>
    public bool Omits(ProtectedPath path) => _restricted.Length > 0 && !routes.Any(route => AreSame(route.InstancePath, path.Path));

    /// <summary>Returns whether an omitted path makes a difference, because it would otherwise be open.</summary>
    public bool WouldOpen(ProtectedPath omitted) => FindOwners(routes, omitted) is { } owners
        ? owners.Any(AdmitsStrangers) && routes.Any(route => AdmitsStrangers(route)
            && (IsBelow(omitted.Path, route.InstancePath) || (AreSame(omitted.Path, route.InstancePath) && TakesAllRequests(route))))
        : _restricted.Length == 0;

    /// <summary>Returns whether a rule applies to a path, and not only the lack of a route keeps requests away.</summary>
    public bool HasRuleFor(ProtectedPath path) =>
        FindOwners(routes.Where(route => AreSame(PortOf(route), path.Port)), path)?.Any(route => Guards(route, path)) == true;

    /// <summary>Returns the restrictions of a route. For an open one, the omitted paths have rules that admit no client.</summary>
    public RouteProtection GetProtection(RouteDeclaration route, IEnumerable<ProtectedPath> omitted)
    {
        var all = new ServiceRoutes([.. routes, .. omitted.Where(_ => AdmitsStrangers(route)).Select(static path => new RouteDeclaration
        {
            Name = path.Path,
            Service = path.Service,
            Source = string.Empty,
            Path = path.Path.Length == 0 ? "/" : path.Path,
            Order = int.MinValue,
            Rules = new RouteRules { Port = path.Port, Access = new AccessEntry { Networks = ["::/128"] } },
        })]);
        if (all.FindConflict(route) is not null)
        {
            return RouteProtection.Closed;
        }

        // A route for the same path does not declare it if it uses another name of the port.
        var protection = all.GetProtection(route);
        var renamed = omitted.Where(path => path.Refused && AdmitsStrangers(route)
            && AreSame(path.Path, route.InstancePath) && !AreSame(path.Port, PortOf(route)));
        return protection with { ReservedPorts = [.. protection.ReservedPorts.Union(renamed.Select(static path => path.Port))] };
    }

    /// <summary>Returns why a route would bypass the rule of another one; null if it would not.</summary>
    public string? FindConflict(RouteDeclaration route)
    {
        if (route.Rules.Access is null)
        {
            return $"the service '{route.Service}' has a route with access rules, so this route needs \"access\" too. "
                + "Write \"access\": { \"public\": true } if it is open on purpose.";
        }

        var others = WithOtherRules(route);
        if (others.Find(other => AreSame(PortOf(other), PortOf(route)) && Bypasses(route, other)) is { } bypassed)
        {
            return $"it reaches the same paths of the instances as the protected route '{bypassed.Name}', without that route's rule. "
                + "Set \"strip\": false on the route with the longer path.";
        }

        if (others.Find(other => Hides(route, other)) is { } hidden)
        {
            return $"its lower order hides the rule of the route '{hidden.Name}'. Give that route the same or a lower order.";
        }

        return others.Find(other => Ties(route, other)) is { } tied
            ? $"the route '{tied.Name}' has another rule for the same requests. Remove one of them, or change its hosts or methods."
            : null;
    }

    /// <summary>Returns the restrictions of a route without a conflict.</summary>
    public RouteProtection GetProtection(RouteDeclaration route)
    {
        var others = WithOtherRules(route);
        var removed = route.IsStripped ? route.Path.TrimEnd('/') : string.Empty;
        var atInstance = others.Where(other => IsBelow(other.InstancePath, route.InstancePath))
            .Select(other => removed + other.InstancePath);
        var atProxy = others.Where(other => IsNested(other, route)).Select(static other => other.Path);
        return new RouteProtection(IsClosed: false, _headers, [.. atInstance.Union(atProxy, StringComparer.OrdinalIgnoreCase)])
        {
            Rule = RuleOf(route),
            ExactPrefix = others.Exists(other => IsBelow(route.InstancePath, other.InstancePath)) ? route.Path : null,
            ReservedPorts = [.. others.Where(other => Bypasses(route, other)).Select(PortOf).Distinct()],
            HasMethodRules = routes.Any(static other => other.Methods.Count > 0),
        };
    }

    /// <summary>Extends a rule for GET to HEAD, which runs the same code in most servers, unless a route names that method.</summary>
    public RouteDeclaration IncludeHead(RouteDeclaration route) =>
        route.IsRestricted && route.Methods.Contains("GET") && !routes.Any(static other => other.Methods.Contains("HEAD"))
            ? route with { Methods = [.. route.Methods, "HEAD"] }
            : route;

    /// <summary>Returns whether a route is public, or only denies some addresses.</summary>
    public static bool AdmitsStrangers(RouteDeclaration route) =>
        route.Rules.Access is null or { Networks: null, Jwt: null, Forward: null };

    private List<RouteDeclaration> WithOtherRules(RouteDeclaration route)
    {
        var rule = RuleOf(route);
        return [.. _restricted.Where(other => other.Rule != rule).Select(static other => other.Route)];
    }

    /// <summary>
    /// "strip" is true by default, so /shop/public/x and /shop/x both arrive as /x. Restricted routes side by side, such as /api with a
    /// token and /site with a session, are alternatives. A nested one looks like a rule for a part, but would open the whole service.
    /// </summary>
    private static bool Bypasses(RouteDeclaration route, RouteDeclaration other) =>
        route.InstancePath.Length == 0 && other.InstancePath.Length == 0
        && (route.IsRestricted && (!AdmitsStrangers(route) || AdmitsStrangers(other))
            ? IsNested(route, other)
            : !AreSame(route.Path, other.Path));

    private static bool IsNested(RouteDeclaration inner, RouteDeclaration outer) =>
        IsBelow(inner.Path.TrimEnd('/'), outer.Path.TrimEnd('/'))
        && (inner.Hosts.Count == 0 || outer.Hosts.Count == 0
            || inner.Hosts.Any(left => outer.Hosts.Any(right => HostNames.Overlap(left, right))));

    /// <summary>Returns whether only their names would decide between two rules.</summary>
    private static bool Ties(RouteDeclaration left, RouteDeclaration right) =>
        left.IsRestricted && left.Order == right.Order
        && AreSame(left.Path, right.Path) && Share(left.Hosts, right.Hosts) && Share(left.Methods, right.Methods)
        && left.Headers.Count == right.Headers.Count && HasOnlyHeadersOf(left, right);

    /// <summary>Returns whether an open route takes all requests for a host and method of a rule. A narrower one is an exception.</summary>
    private static bool Hides(RouteDeclaration open, RouteDeclaration rule) =>
        AdmitsStrangers(open) && open.Order < rule.Order && AreSame(open.Path, rule.Path) && HasOnlyHeadersOf(open, rule)
        && (open.Hosts.Count == 0 || open.Hosts.Any(outer => rule.Hosts.Any(inner => HostNames.Includes(outer, inner))))
        && (open.Methods.Count == 0 || Share(open.Methods, rule.Methods));

    /// <summary>Returns whether the first route covers the second by host, method and headers.</summary>
    private static bool IsAsWide(RouteDeclaration route, RouteDeclaration other) => HasOnlyHeadersOf(route, other)
        && (route.Methods.Count == 0 || (other.Methods.Count > 0 && !other.Methods.Except(route.Methods).Any()))
        && (route.Hosts.Count == 0
            || (other.Hosts.Count > 0 && other.Hosts.All(inner => route.Hosts.Any(outer => HostNames.Includes(outer, inner)))));

    /// <summary>A rejected version can have a copy of a route, with the same name and another path.</summary>
    private static bool IsSameRoute(RouteDeclaration route, ProtectedPath path) => route.Name == path.Route
        && AreSame(route.InstancePath, path.Path) && AreSame(route.RemovedPrefix.TrimEnd('/'), path.Removed?.TrimEnd('/') ?? string.Empty);

    /// <summary>A public route for some methods or headers is an exception to a rule, and does not replace it.</summary>
    private static bool TakesAllRequests(RouteDeclaration route) => route is { Methods.Count: 0, Headers.Count: 0 };

    /// <summary>A deny list only replaces the deny list of the same path.</summary>
    private static bool Guards(RouteDeclaration route, ProtectedPath path) =>
        route.IsRestricted && (!AdmitsStrangers(route) || (path.DenyOnly && AreSame(route.InstancePath, path.Path)));

    private static IGrouping<int, RouteDeclaration>? FindOwners(IEnumerable<RouteDeclaration> candidates, ProtectedPath path) =>
        candidates.Where(route => AreSame(path.Path, route.InstancePath) || IsBelow(path.Path, route.InstancePath))
            .GroupBy(static route => route.InstancePath.Length).MaxBy(static equal => equal.Key);

    private static bool HasOnlyHeadersOf(RouteDeclaration left, RouteDeclaration right) =>
        left.Headers.All(header => right.Headers.Any(other => AreSame(header.Key, other.Key) && AreSame(header.Value, other.Value)));

    private static bool Share(IReadOnlyList<string> left, IReadOnlyList<string> right) =>
        left.Count + right.Count == 0 || left.Intersect(right).Any();

    private static bool IsBelow(string path, string prefix) => path.StartsWith($"{prefix}/", StringComparison.OrdinalIgnoreCase);

    private static bool AreSame(string left, string right) => left.Equals(right, StringComparison.OrdinalIgnoreCase);

    private static string PortOf(RouteDeclaration route) => route.Rules.Port ?? string.Empty;

    private static string RuleOf(RouteDeclaration route) =>
        HashOf(JsonSerializer.Serialize(route.Rules.Access!, ProtectionJson.Default.AccessEntry));

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 12));
}
