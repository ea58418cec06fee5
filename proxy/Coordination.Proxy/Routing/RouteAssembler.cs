using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Transforms;

namespace Coordination.Proxy;

/// <summary>Turns the routes of the <see cref="RouteTable"/> into YARP's. Only the planner calls it; one thread.</summary>
internal sealed class RouteAssembler
{
    private readonly Dictionary<string, (RouteDeclaration Declaration, RouteConfig Config)> _made = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the routes; unchanged ones are the same objects as before.</summary>
    /// <param name="declarations">All declared routes.</param>
    /// <param name="refusals">Receives the rejected ones.</param>
    public IReadOnlyList<RouteConfig> Assemble(IEnumerable<RouteDeclaration> declarations, ICollection<Refusal> refusals)
    {
        List<RouteConfig> routes = [.. RouteTable.Arrange(declarations, refusals).Select(used => Make(used.Route, used.Order))];
        foreach (var gone in _made.Keys.Except(routes.Select(static route => route.RouteId), StringComparer.OrdinalIgnoreCase).ToList())
        {
            _made.Remove(gone);
        }

        return routes;
    }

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
                Path = route.Pattern,
                Hosts = route.Hosts.Count == 0 ? null : [.. route.Hosts, .. route.Hosts.Select(HostNames.WithFinalDot)],
                Methods = route.Methods.Count == 0 ? null : route.Methods,
                Headers = route.Headers.Count == 0
                    ? null
                    : [.. route.Headers.Select(header => new RouteHeader { Name = header.Key, Values = [header.Value] })],
            },
        };
        var removed = route.RemovedPrefix;
        config = removed.Length > 0 ? config.WithTransformPathRemovePrefix(removed) : config;
        config = route.RewritesResponses ? ResponseRewriting.AddTo(config, removed) : config;
        config = route.KeepsHost ? config.WithTransformUseOriginalHostHeader() : config;
        config = route.ResponseHeaders.OnResponsesOf(route.RequestHeaders.OnRequestsOf(config, decrypts: route.IsFromDocument));
        _made[route.Id] = (route, config);
        return config;
    }
}
