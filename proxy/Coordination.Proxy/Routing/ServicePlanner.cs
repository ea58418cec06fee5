using Coordination.Discovery;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Makes the plan of one service from its instances and the document. A pure function.</summary>
internal static class ServicePlanner
{
    /// <summary>Includes draining instances; see <see cref="DrainingReserve"/>.</summary>
    private static readonly InstanceFilter Routable = new() { IncludesDraining = true };

    public static ServicePlan Plan(ServiceInput input)
    {
        var (service, origin) = (input.Name, input.Origin);
        ServiceInstance[] declaring = [.. input.Instances.SelectMany(static spelling => spelling.Values)];

        // Another service can have the address of a removed instance.
        var local = input.IsRemoved ? [] : declaring;
        var sites = input.Remote.Length == 0 ? null : new SiteInstances(input.LocalStatus, local, input.Remote);
        if (declaring.Length == 0 && input.Remote is [var first, ..])
        {
            (declaring, origin) = ([.. RemoteInstances.Of(first)], (service, first.Site));
        }

        List<Refusal> refusals = [];
        var settings = (input.IsHidden ? input.Policy with { Expose = false } : input.Policy).With(input.Rollout);
        var (policy, routes) = ServiceDeclaration.Read(service, origin, declaring, settings, input.HasDocumentRoutes, refusals);
        ServiceInstance[] others = [.. sites?.Remote.SelectMany(RemoteInstances.Of) ?? []];
        var isMixed = input.Policy.Http is null && local.Concat(others).DistinctBy(InstanceSettings.IsHttp2).Count() > 1;
        var destinations = FindDestinations(service, local, isMixed, refusals);

        // The errors of remote instances are reported for SERVICE@SITE.
        foreach (var (id, remote) in FindDestinations(service, others, isMixed, []))
        {
            destinations[id] = remote;
        }

        var cluster = ClusterFactory.Create(service, policy with { Sites = sites?.Describe() }, destinations);
        return input.IsRemoved && sites is null
            ? new(cluster, [.. routes.Select(StoppedService.Keep)], [])
            : new(cluster, routes, refusals);
    }

    private static Dictionary<string, DestinationConfig> FindDestinations(
        string service, IReadOnlyList<ServiceInstance> instances, bool hasMixedProtocols, List<Refusal> refusals)
    {
        Dictionary<string, DestinationConfig> destinations = new(StringComparer.OrdinalIgnoreCase);
        foreach (var instance in instances.Where(Routable.Matches))
        {
            var address = InstanceAddress.Find(instance, out var error);
            if (address is not null && !destinations.TryAdd(instance.Id, new DestinationConfig
            {
                Address = address,
                Metadata = DestinationTraits.Write(instance, hasMixedProtocols),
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
