using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>
/// Turns declarations into YARP's routes. Of several routes for exactly the same requests, only one is used, which is the same in every
/// proxy. Equally specific routes get a fixed order. Only the planner calls it; one thread.
/// </summary>
internal sealed class RouteAssembler
{
    private readonly Dictionary<string, (RouteDeclaration Declaration, RouteConfig Config)> _made = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the routes; unchanged ones are the same objects as before.</summary>
    /// <param name="declarations">All declared routes.</param>
    /// <param name="refusals">Receives the rejected ones.</param>
    public IReadOnlyList<RouteConfig> Assemble(IEnumerable<RouteDeclaration> declarations, ICollection<Refusal> refusals)
    {
        List<RouteConfig> routes = [];
        List<(RouteDeclaration Route, int Order)> used = [];
        HashSet<string> ids = new(StringComparer.OrdinalIgnoreCase);
        Dictionary<(int Order, string Requests), RouteDeclaration> winners = [];
        HashSet<string> taken = new(StringComparer.Ordinal);
        Dictionary<(string Path, int Rank, string Host), int> ties = [];
        foreach (var route in ByPrecedence(declarations))
        {
            var rank = RouteRank.Of(route);
            var rivals = RivalsOf(route, rank);
            var position = rivals.Max(rival => ties.GetValueOrDefault(rival));
            var requests = RequestsOf(route);
            var obstacle = winners.GetValueOrDefault((route.Order, requests)) is { } winner ? RouteConflict.ExplainRefused(route, winner)
                : route.IsRemoved && taken.Contains(requests) ? "a service that has instances takes the same requests."
                : !ids.Add(route.Id) ? "another route has the same name."
                : position >= RouteRank.TiesMax ? $"{RouteRank.TiesMax} other routes are equally specific."
                : null;
            if (obstacle is not null)
            {
                if (!route.IsRemoved)
                {
                    refusals.Add(new Refusal($"route {route.Name}", route.Source, obstacle) { Service = route.Service });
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
            routes.Add(Make(route, rank + position));
        }

        foreach (var gone in _made.Keys.Where(id => !ids.Contains(id)).ToList())
        {
            _made.Remove(gone);
        }

        foreach (var report in HiddenRoutes.Find(used.OrderBy(route => route.Order).Select(route => route.Route)))
        {
            refusals.Add(report);
        }

        return routes;
    }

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

    private RouteConfig Make(RouteDeclaration route, int order)
    {
        if (_made.TryGetValue(route.Id, out var made) && made.Config.Order == order && ReferenceEquals(made.Declaration, route))
        {
            return made.Config;
        }

        var config = new RouteConfig
        {
            RouteId = route.Id,
            ClusterId = route.Service,
            Order = order,
            Metadata = RoutePolicy.Write(route.Rules),
            MaxRequestBodySize = route.Rules.BodyMax,
            Match = new RouteMatch
            {
                Path = route.Path == "/" ? "/{**rest}" : $"{route.Path}/{{**rest}}",
                Hosts = route.Hosts.Count == 0 ? null : [.. route.Hosts, .. route.Hosts.Select(HostNames.WithFinalDot)],
                Methods = route.Methods.Count == 0 ? null : route.Methods,
                Headers = route.Headers.Count == 0
                    ? null
                    : [.. route.Headers.Select(header => new RouteHeader { Name = header.Key, Values = [header.Value] })],
            },
        };
        var removed = route.IsStripped && route.Path != "/" ? route.Path : string.Empty;
        config = removed.Length > 0 ? config.WithTransformPathRemovePrefix(removed) : config;
        config = route.RewritesResponses ? ResponseRewriting.AddTo(config, removed) : config;
        config = route.KeepsHost ? config.WithTransformUseOriginalHostHeader() : config;
        config = route.ResponseHeaders.OnResponsesOf(route.RequestHeaders.OnRequestsOf(config, decrypts: route.IsFromDocument));
        _made[route.Id] = (route, config);
        return config;
    }
}
