using Coordination.Discovery;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Makes the plan of one service from its instances and the document. A pure function.</summary>
internal static class ServicePlanner
{
    /// <summary>Includes draining instances; see <see cref="DrainingReserve"/>.</summary>
    private static readonly InstanceFilter Routable = new() { IncludesDraining = true };

    /// <summary>Makes the plan.</summary>
    /// <param name="service">The name of the service in the proxy.</param>
    /// <param name="origin">Its name in its registry, and the registry's name.</param>
    /// <param name="instances">All its instances.</param>
    /// <param name="documentPolicy">Its settings in the document.</param>
    /// <param name="hasDocumentRoutes">Whether the document has routes to it, which replace its default route.</param>
    /// <param name="sites">Its instances in each site, if other sites have it. The other parameters then only declare routes.</param>
    public static ServicePlan Plan(
        string service, (string Service, string Registry) origin, IReadOnlyList<ServiceInstance> instances,
        ServicePolicy documentPolicy, bool hasDocumentRoutes, SiteInstances? sites)
    {
        List<Refusal> refusals = [];
        var (policy, routes) = ServiceDeclaration.Read(service, origin, instances, documentPolicy, hasDocumentRoutes, refusals);
        policy = policy with { Sites = sites?.Describe() };
        var destinations = FindDestinations(service, sites?.Local ?? instances, refusals);

        // The errors of remote instances are reported for SERVICE@SITE.
        foreach (var (id, remote) in sites is null ? [] : FindDestinations(service, [.. sites.Remote.SelectMany(RemoteInstances.Of)], []))
        {
            destinations[id] = remote;
        }

        return new ServicePlan(ClusterFactory.Create(service, policy, destinations), routes, refusals);
    }

    private static Dictionary<string, DestinationConfig> FindDestinations(
        string service, IReadOnlyList<ServiceInstance> instances, List<Refusal> refusals)
    {
        Dictionary<string, DestinationConfig> destinations = new(StringComparer.OrdinalIgnoreCase);
        foreach (var instance in instances.Where(Routable.Matches))
        {
            var address = InstanceAddress.Find(instance, out var error);
            if (address is not null && !destinations.TryAdd(instance.Id, new DestinationConfig
            {
                Address = address,
                Metadata = DestinationTraits.Write(instance),
            }))
            {
                error = "another instance has the same id, or one that differs only in upper and lower case.";
            }

            refusals.AddRange(CheckDefinition.FindAll(instance.Metadata)
                .Where(static check => check is { IsForProxies: true, Problem: not null })
                .Select(check => new Refusal($"check of {service}/{instance.Id}", "its registration", $"{check.Problem}.")));

            if (error is not null)
            {
                refusals.Add(new Refusal($"instance {service}/{instance.Id}", "its registration", error));
            }
        }

        return destinations;
    }
}
