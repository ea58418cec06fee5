namespace Coordination.Proxy;

/// <summary>
/// Finds routes that get no requests, at least for some of their hosts, because an earlier route of another service takes all of them.
/// </summary>
internal static class HiddenRoutes
{
    /// <summary>Represents all hosts.</summary>
    private const string AnyHost = "";

    /// <summary>Finds the routes.</summary>
    /// <param name="routes">All routes, in the order in which they are matched.</param>
    /// <returns>Each route that takes the requests of others, with those routes and their hosts.</returns>
    public static Dictionary<RouteDeclaration, List<(RouteDeclaration Route, IReadOnlyList<string> Hosts)>> Find(
        IEnumerable<RouteDeclaration> routes)
    {
        Dictionary<(string Path, string Host), List<RouteDeclaration>> earlier = [];
        Dictionary<RouteDeclaration, List<(RouteDeclaration, IReadOnlyList<string>)>> found = new(ReferenceEqualityComparer.Instance);
        foreach (var route in routes)
        {
            var hosts = route.Hosts.Count == 0 ? [AnyHost] : route.Hosts;
            foreach (var hidden in hosts.GroupBy(host => route.IsRemoved ? null : FindWinner(route, host, earlier)))
            {
                if (hidden.Key is { } winner)
                {
                    found.TryAdd(winner, []);
                    found[winner].Add((route, [.. hidden.Where(host => host != AnyHost)]));
                }
            }

            foreach (var host in hosts)
            {
                var key = (route.Path.ToUpperInvariant(), host);
                earlier.TryAdd(key, []);
                earlier[key].Add(route);
            }
        }

        return found;
    }

    /// <summary>
    /// Returns the first earlier route of another service that takes all requests of a route for a host, or null.
    /// </summary>
    private static RouteDeclaration? FindWinner(
        RouteDeclaration route, string host, Dictionary<(string Path, string Host), List<RouteDeclaration>> earlier)
    {
        foreach (var path in PrefixesOf(route.Path.ToUpperInvariant()))
        {
            foreach (var covering in HostsCovering(host))
            {
                if (earlier.TryGetValue((path, covering), out var candidates)
                    && candidates.Find(candidate => candidate.Service != route.Service && TakesAll(candidate, route)) is { } winner
                    && (covering == host || winner.Order < route.Order || (winner.Rules.Protection ?? route.Rules.Protection) is null))
                {
                    return winner;
                }
            }
        }

        return null;
    }

    private static bool TakesAll(RouteDeclaration candidate, RouteDeclaration route) =>
        candidate.Headers.All(header => route.Headers.Any(other =>
            string.Equals(other.Key, header.Key, StringComparison.OrdinalIgnoreCase) && other.Value == header.Value))
        && (candidate.Methods.Count == 0 || (route.Methods.Count > 0 && route.Methods.All(candidate.Methods.Contains)));

    private static IEnumerable<string> PrefixesOf(string path)
    {
        yield return "/";
        for (var end = path.Length; end > 1; end = path.LastIndexOf('/', end - 1))
        {
            yield return path[..end];
        }
    }

    /// <summary>Returns the host itself, the wildcards that match it, and the value for all hosts.</summary>
    private static IEnumerable<string> HostsCovering(string host)
    {
        yield return AnyHost;
        if (host == AnyHost)
        {
            yield break;
        }

        yield return host;
        for (var dot = host.IndexOf('.', StringComparison.Ordinal); dot >= 0; dot = host.IndexOf('.', dot + 1))
        {
            yield return $"*{host[dot..]}";
        }
    }
}
