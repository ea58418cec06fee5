using Microsoft.AspNetCore.Routing.Matching;
using Yarp.ReverseProxy.Model;
using Endpoint = Microsoft.AspNetCore.Http.Endpoint;

namespace Coordination.Proxy;

/// <summary>
/// Selects the route with the most specific matching host. A fixed rank cannot express that: one route can have several hosts, and
/// wildcards can have any depth. The depth counts only if a route of a protected service matches. Any thread.
/// </summary>
internal sealed class HostPrecedence(PublicScheme scheme, GatewayRoutes gateway) : MatcherPolicy, IEndpointSelectorPolicy
{
    /// <summary>Gets the position after the policies for methods, hosts and headers.</summary>
    public override int Order => 1_000;

    /// <summary>
    /// Takes over the matching of a route's hosts if necessary. ASP.NET Core's table confuses nested wildcards, and has only one entry for
    /// a request: it omits wildcards for a name that another route has exactly, and names for which another route has a port.
    /// </summary>
    public static void Configure(EndpointBuilder endpoint, bool isProtected)
    {
        if (endpoint.Metadata.OfType<IHostMetadata>().FirstOrDefault() is { } hosts
            && (isProtected || hosts.Hosts.Any(static host => host.AsSpan().ContainsAny('*', ':'))))
        {
            endpoint.Metadata.Remove(hosts);
            endpoint.Metadata.Add(new OwnHosts(isProtected));
        }
    }

    /// <inheritdoc/>
    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        endpoints.Any(static endpoint => endpoint.Metadata.GetMetadata<OwnHosts>() is not null);

    /// <inheritdoc/>
    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var host = httpContext.Request.Host;
        var (name, port) = (HostNames.Decode(host.Host), host.Port ?? (httpContext.Request.IsHttps ? 443 : 80));
        var (best, bestRank, hasProtected) = (-1, default((int, int, int, bool)), false);
        var (bestOpen, bestOpenRank) = (-1, default((int, int, int)));
        for (var i = 0; i < candidates.Count; i++)
        {
            if (FindRoute(candidates, i)?.Config is not { } route)
            {
                continue;
            }

            var specificity = RouteRank.SpecificityOf(route.Match.Hosts, name, port);
            if (host.Port is null && RoutePolicy.Of(route).Protection is not null && scheme.IsHttps(httpContext))
            {
                // A load balancer may have ended TLS.
                specificity = Math.Max(specificity, RouteRank.SpecificityOf(route.Match.Hosts, name, 443));
            }

            candidates.SetValidity(i, specificity >= 0);
            if (specificity >= 0)
            {
                var rank = RouteRank.WithHost(route.Order ?? 0, specificity, RoutePolicy.Of(route));
                (best, bestRank) = best < 0 || rank.CompareTo(bestRank) < 0 ? (i, rank) : (best, bestRank);
                var openRank = RouteRank.WithHostKind(route.Order ?? 0, specificity);
                (bestOpen, bestOpenRank) = bestOpen < 0 || openRank.CompareTo(bestOpenRank) < 0 ? (i, openRank) : (bestOpen, bestOpenRank);
                hasProtected |= candidates[i].Endpoint.Metadata.GetMetadata<OwnHosts>() is { IsProtected: true };
            }
        }

        for (var i = 0; i < candidates.Count; i++)
        {
            if (i != (hasProtected ? best : bestOpen) && FindRoute(candidates, i) is not null)
            {
                candidates.SetValidity(i, false);
            }
        }

        return Task.CompletedTask;
    }

    private RouteModel? FindRoute(CandidateSet candidates, int place) =>
        candidates.IsValidCandidate(place) && candidates[place].Endpoint.Metadata.GetMetadata<RouteModel>() is { } route
        && !gateway.Owns(route.Config) ? route : null;

    private sealed record OwnHosts(bool IsProtected);
}
