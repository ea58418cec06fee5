using System.Net;

namespace Coordination.Proxy;

/// <summary>
/// Finds the requests that become public. It routes sample requests in both states, because a request can also become public when a
/// route is removed, and another one takes it.
/// </summary>
internal static class PublicChanges
{
    /// <summary>Match only the routes that name no host, and no method.</summary>
    private const string AnyHost = "*", AnyMethod = "ANY";

    /// <summary>Returns one line for each kind of request that reaches an instance without a check, and did not before.</summary>
    public static IEnumerable<string> Find(RoutePreview before, RoutePreview after)
    {
        var unchanged = before.Routes.Select(static used => KeyOf(used.Route))
            .Intersect(after.Routes.Select(static used => KeyOf(used.Route))).ToHashSet();
        var routes = before.Declared.Concat(after.Declared).Where(route => route.IsFromDocument || !unchanged.Contains(KeyOf(route)));
        var found =
            from service in routes.GroupBy(static route => route.Service, StringComparer.OrdinalIgnoreCase)
            from request in GetSamples([.. service]).DistinctBy(Describe)
            let now = FindPublic(after, request)
            where now is not null && FindPublic(before, request)?.Destination != now.Value.Destination
            select (Request: request, now.Value.Route, now.Value.Destination);

        // If the whole path of a route becomes public, the samples below it add nothing.
        var all = found.ToList();
        var whole = all.Where(static one => one.Request.Path == one.Route.Path).Select(static one => one.Route.Id).ToHashSet();
        all.RemoveAll(one => one.Request.Path != one.Route.Path && whole.Contains(one.Route.Id));
        return all.GroupBy(static one => (one.Route.Id, one.Request.Target)).Select(static samples =>
        {
            var (_, route, destination) = samples.First();
            var requests = samples.Select(static one => Describe(one.Request)).Distinct().ToList();
            return $"{RouteConflict.Join(requests)} reaches the service {route.Service} as {destination.Target}, by the route {route.Id}";
        });
    }

    private static (string Id, string Path, bool IsStripped) KeyOf(RouteDeclaration route) => (route.Id, route.Path, route.IsStripped);

    private static IEnumerable<SampleRequest> GetSamples(List<RouteDeclaration> routes) =>
        from route in routes
        from host in route.Hosts.Count > 0 ? route.Hosts : routes.SelectMany(static other => other.Hosts).Prepend(AnyHost).Distinct()
        from method in route.Methods.Count > 0 ? route.Methods : routes.SelectMany(static one => one.Methods).Prepend(AnyMethod).Distinct()
        from path in (route.Rules.Protection?.ReservedPaths ?? []).Prepend(route.Path)
        select SampleRequest.For(method, host, path) with { Headers = [.. route.Headers] };

    private static (RouteDeclaration Route, (string Service, string? Port, string Target) Destination)? FindPublic(
        RoutePreview preview, SampleRequest request) =>
        new RouteChoice(preview, request) is { Route: { } route, InstanceTarget: { } target } && IsPublic(route)
            ? (route, (route.Service.ToUpperInvariant(), route.Rules.Port, target))
            : null;

    private static bool IsPublic(RouteDeclaration route) => ServiceRoutes.AdmitsStrangers(route)
        || (route.Rules.Access is { Jwt: null, Forward: null, Networks: { } networks } && CoverAllAddresses(networks));

    /// <summary>Returns whether networks contain all IPv4 or all IPv6 addresses, as <c>0.0.0.0/0</c> or its two halves do.</summary>
    private static bool CoverAllAddresses(IReadOnlyList<string> texts)
    {
        var all = texts.Select(AccessCheck.FindNetwork).OfType<IPNetwork>().Distinct().ToList();
        return all.Where(one => !all.Exists(outer => outer.PrefixLength < one.PrefixLength && outer.Contains(one.BaseAddress)))
            .GroupBy(static one => one.BaseAddress.AddressFamily)
            .Any(static family => family.Sum(static one => Math.Pow(2, -one.PrefixLength)) >= 1);
    }

    private static string Describe(SampleRequest request) =>
        $"{(request.Method == AnyMethod ? "" : $"{request.Method} ")}{request.Host}{(request.Port == 80 ? "" : $":{request.Port}")}"
        + request.Target + string.Concat(request.Headers.Select(static header => $" with {header.Key}: {header.Value}"));
}
