using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>
/// Removes routes and clusters that YARP would reject, because YARP would then reject the whole plan. This is a safeguard: declarations
/// were validated before. One thread.
/// </summary>
internal sealed class PlanValidator(IConfigValidator validator, GatewayRoutes gateway)
{
    /// <summary>The valid configurations. They are immutable, so they are validated only once.</summary>
    private readonly ConditionalWeakTable<object, object> _valid = [];

    public async Task<ProxyPlan> ValidateAsync(ProxyPlan plan)
    {
        List<Refusal> refusals = [];
        List<ClusterConfig> clusters = [];
        foreach (var cluster in plan.Clusters)
        {
            if (await IsValidAsync(cluster, () => validator.ValidateClusterAsync(cluster), $"service {cluster.ClusterId}", refusals))
            {
                clusters.Add(cluster);
            }
        }

        var names = clusters.Select(cluster => cluster.ClusterId).ToHashSet(StringComparer.OrdinalIgnoreCase);
        List<RouteConfig> routes = [];
        HashSet<string> closed = new(StringComparer.OrdinalIgnoreCase);
        foreach (var route in plan.Routes.Where(
            route => names.Contains(route.ClusterId!) || route.ClusterId is RedirectReader.Service or RouteReservations.Service))
        {
            if (await IsValidAsync(route, () => validator.ValidateRouteAsync(route), $"route {route.RouteId}", refusals))
            {
                routes.Add(route);
            }
            else if (RoutePolicy.Of(route).Protection is not null)
            {
                closed.Add(route.ClusterId!);
                refusals.Add(new Refusal($"service {route.ClusterId}", "its declaration", RouteTable.ClosedReason(route.RouteId)));
            }
        }

        routes.RemoveAll(route => closed.Contains(route.ClusterId!));

        return refusals.Count == 0
            ? plan
            : plan with { Clusters = clusters, Routes = routes, Refusals = [.. plan.Refusals, .. refusals] };
    }

    private async ValueTask<bool> IsValidAsync(
        object config, Func<ValueTask<IList<Exception>>> validate, string subject, List<Refusal> refusals)
    {
        if (config is RouteConfig route ? gateway.HasRoute(route.RouteId) : gateway.HasCluster(((ClusterConfig)config).ClusterId))
        {
            refusals.Add(new Refusal(subject, "its name", "The application's YARP configuration has this ID. Rename or remove it there."));
            return false;
        }

        if (_valid.TryGetValue(config, out _))
        {
            return true;
        }

        var errors = await validate();
        if (errors.Count > 0)
        {
            refusals.Add(new Refusal(subject, "its declaration", string.Join(' ', errors.Select(error => error.Message))));
            return false;
        }

        _valid.Add(config, config);
        return true;
    }
}
