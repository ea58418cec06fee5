using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Builds the <c>/admin</c> report from the registry, the applied plan and YARP's state. Any thread.</summary>
internal sealed class AdminView(
    RegistryView registry, AppliedConfig applied, IProxyStateLookup state, InstanceFaults faults, ConnectionsView connections,
    RegistryNames names, SiteSelection sites)
{
    /// <summary>Gets a value that indicates whether there are routes from the registry or the state file.</summary>
    public bool IsReady => applied.First.IsCompletedSuccessfully;

    /// <summary>Returns whether a service has instances or routes.</summary>
    public bool HasService(string name) => state.TryGetCluster(name, out _);

    public AdminReport Report()
    {
        var plan = applied.Plan;
        return new AdminReport(
            registry.Registries.All(status => status.IsLive),
            plan.DocumentVersion,
            plan.Snapshot.Document?.Key,
            applied.Count,
            [.. plan.Routes.OrderBy(route => route.Order).Select(Describe)],
            [.. DescribeServices(plan)],
            plan.Refusals,
            [
                .. registry.Registries.Select(status => new AdminRegistry(
                    status.Name, status.IsLive, status.Store?.Revision, status.KeepsUntil, status.Kept.Count)
                {
                    Site = names.IsSite(status.Name) || (status.Name.Length == 0 && names.Sites.Count > 0) ? status.Status : null,
                    StaleSince = status.StaleSince,
                }),
            ],
            connections.Report());
    }

    private static AdminRoute Describe(RouteConfig route) => new(
        route.RouteId, route.ClusterId!, route.Match.Path!, [.. (route.Match.Hosts ?? []).Where(host => !HostNames.HasFinalDot(host))],
        (route.Match.Headers ?? []).ToDictionary(header => header.Name, header => header.Values![0]), route.Match.Methods ?? [],
        route.Order ?? 0, RoutePolicy.Of(route));

    /// <summary>Returns all services, including those that have only unreadable registrations.</summary>
    private IEnumerable<AdminService> DescribeServices(ProxyPlan plan)
    {
        var instances = plan.Snapshot.Services.Values.Concat(plan.Snapshot.RemovedServices.Values.Select(removed => removed.Instances))
            .SelectMany(service => service.Values).ToLookup(instance => instance.Service, StringComparer.OrdinalIgnoreCase);
        var unreadable = plan.Snapshot.Registries.Values.SelectMany(registry => registry.Unreadable.Values)
            .ToLookup(instance => instance.Service, Describe, StringComparer.OrdinalIgnoreCase);
        var planned = plan.Clusters.Select(cluster => cluster.ClusterId).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return plan.Clusters.Select(cluster => Describe(cluster, plan, instances[cluster.ClusterId], unreadable[cluster.ClusterId]))
            .Concat(unreadable.Where(service => !planned.Contains(service.Key))
                .Select(service => new AdminService(service.Key, ServicePolicy.Default, [.. service])))
            .OrderBy(service => service.Name, StringComparer.Ordinal);
    }

    private static AdminInstance Describe(UnreadableInstance instance) =>
        new(instance.Id, null, false, [$"Its registration cannot be read: {instance.Reason}"], 0, 0, null, null);

    private AdminService Describe(
        ClusterConfig cluster, ProxyPlan plan, IEnumerable<ServiceInstance> instances, IEnumerable<AdminInstance> unreadable)
    {
        var destinations = state.TryGetCluster(cluster.ClusterId, out var known) ? known.DestinationsState : null;
        var removed = plan.Snapshot.RemovedServices.GetValueOrDefault(cluster.ClusterId);
        var hasShare = (destinations?.AvailableDestinations ?? []).ToLookup(destination => sites.HasShare(known!, destination));
        var rotation = new Rotation(ClusterPolicy.Of(cluster).Split ?? [], [.. hasShare[true]]) { WithoutSiteShare = [.. hasShare[false]] };

        // Instances of other sites are listed while they get requests. SERVICE@SITE always lists them.
        var ids = hasShare[true].Select(static destination => destination.DestinationId).ToHashSet();
        var remote = ClusterPolicy.Of(cluster).Sites is null ? [] : names.SitesOf(plan.Snapshot.Registries, TimeSpan.Zero)
            .Find(cluster.ClusterId).SelectMany(RemoteInstances.Of).Where(instance => ids.Contains(instance.Id));
        return new AdminService(
            cluster.ClusterId,
            ClusterPolicy.Of(cluster),
            [
                .. instances.Select(instance => Describe(instance, removed, cluster, destinations, rotation)),
                .. remote.Select(instance => Describe(instance, null, cluster, destinations, rotation)), .. unreadable,
            ])
        {
            Leader = removed is null ? ServiceLeader.Find(instances)?.Id : null,
        };
    }

    private AdminInstance Describe(
        ServiceInstance instance, RemovedService? removed, ClusterConfig cluster, ClusterDestinationsState? destinations, Rotation rotation)
    {
        var destination = destinations?.AllDestinations.FirstOrDefault(candidate => candidate.DestinationId == instance.Id);
        var address = InstanceAddress.Find(instance, out var error);
        List<string> reasons = [.. FindReasons(instance, removed), .. faults.Of(instance, destination)];
        if (error is not null)
        {
            reasons.Add(error);
        }

        if (destination is not null && rotation.FindReason(destination) is { } unused)
        {
            reasons.Add(unused);
        }

        // YARP does not have the instance yet, but will have it in a moment.
        var isUsed = destination is null
            ? cluster.Destinations!.ContainsKey(instance.Id) && !instance.IsDraining
            : rotation.Contains(destination) && !faults.IsBroken(destination);
        return new AdminInstance(
            instance.Id, address, isUsed, reasons, destination?.ConcurrentRequestCount ?? 0, instance.Weight, instance.Zone,
            instance.Version)
        {
            Share = destination is null ? null : rotation.FindShare(destination),
        };
    }

    private static IEnumerable<string> FindReasons(ServiceInstance instance, RemovedService? removed)
    {
        if (removed is not null)
        {
            yield return "It is no longer registered. It was the last instance, and the service's routes stay until "
                + (removed.IsExpected ? "it is retired." : $"{removed.Until:u}.");
            yield break;
        }

        if (instance.IsDraining)
        {
            yield return "It is draining: it only gets new requests if no other instance is available.";
        }

        if (instance.Health == InstanceHealth.Critical)
        {
            yield return instance.Note is { } note ? $"It reports critical health: {note}" : "It reports critical health.";
        }
    }
}
