using System.Globalization;
using Microsoft.AspNetCore.Routing.Matching;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;
using Endpoint = Microsoft.AspNetCore.Http.Endpoint;

namespace Coordination.Proxy;

/// <summary>
/// Selects the route with the most specific matching host when a route of a protected service matches. A fixed rank cannot express that:
/// one route can have several hosts, and wildcards can have any depth. Any thread.
/// </summary>
internal sealed class HostPrecedence : MatcherPolicy, IEndpointSelectorPolicy
{
    /// <summary>More than the length of any wildcard.</summary>
    private const int Exact = 1_000;

    /// <summary>Gets the position after the policies for methods, hosts and headers.</summary>
    public override int Order => 1_000;

    /// <summary>
    /// Takes over the matching of hosts for a route of a protected service. ASP.NET Core's table confuses nested wildcards, and omits
    /// wildcards for a name that another route has exactly.
    /// </summary>
    public static void Configure(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<IHostMetadata>().FirstOrDefault() is { } hosts)
        {
            endpoint.Metadata.Remove(hosts);
            endpoint.Metadata.Add(new ProtectedHosts());
        }
    }

    /// <inheritdoc/>
    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsProtected);

    /// <inheritdoc/>
    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var (name, port) = (httpContext.Request.Host.Host, httpContext.Request.Host.Port ?? (httpContext.Request.IsHttps ? 443 : 80));
        List<(int Place, RouteConfig Route, int Specificity)> matching = [];
        for (var i = 0; i < candidates.Count; i++)
        {
            if (!candidates.IsValidCandidate(i) || candidates[i].Endpoint.Metadata.GetMetadata<RouteModel>()?.Config is not { } route)
            {
                continue;
            }

            var specificity = route.Match.Hosts is { Count: > 0 } hosts ? hosts.Max(host => SpecificityOf(host, name, port)) : 0;
            candidates.SetValidity(i, specificity >= 0);
            if (specificity >= 0)
            {
                matching.Add((i, route, specificity));
            }
        }

        if (matching.Count > 1 && matching.Exists(one => IsProtected(candidates[one.Place].Endpoint)))
        {
            foreach (var (place, _, _) in matching.OrderBy(static one => RankOf(one.Route, one.Specificity)).Skip(1))
            {
                candidates.SetValidity(place, false);
            }
        }

        return Task.CompletedTask;
    }

    private static bool IsProtected(Endpoint endpoint) => endpoint.Metadata.GetMetadata<ProtectedHosts>() is not null;

    /// <summary>Returns -1 for a host that does not match. Of equal names, the one with a port is more specific.</summary>
    private static int SpecificityOf(string declared, string name, int port) =>
        HostNames.Matches(declared, name) && declared.Split(':') is var parts
        && (parts.Length == 1 || parts[1] == port.ToString(CultureInfo.InvariantCulture))
            ? (2 * (declared.StartsWith('*') ? parts[0].Length : Exact)) + parts.Length
            : -1;

    private static (int Order, int Host, int Request, bool IsOpen) RankOf(RouteConfig route, int specificity)
    {
        var (order, rest) = RouteRank.WithoutHost(route.Order ?? 0);
        return (order, -specificity, rest, !AccessCheck.IsRestricted(RoutePolicy.Of(route).Access));
    }

    private sealed class ProtectedHosts;
}
