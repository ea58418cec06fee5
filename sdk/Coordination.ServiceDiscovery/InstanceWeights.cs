namespace Coordination.ServiceDiscovery;

/// <summary>
/// Expresses the shares of splits, zones and sites as weights, because .NET selects from one list of endpoints. Instances without a share
/// stay in the list with weight 0, for requests whose port, scheme or role the others lack.
/// </summary>
internal static class InstanceWeights
{
    private const double Total = 1_000_000;

    /// <summary>Returns the instances of a site with the weights that follow a split, and prefer a zone within each share.</summary>
    /// <param name="usable">The instances that can get requests.</param>
    /// <param name="all">All registered instances.</param>
    /// <param name="split">The split of the service; null for none.</param>
    /// <param name="zone">The zone of the application; null for none.</param>
    public static IReadOnlyList<ServiceInstance> Weigh(
        IReadOnlyList<ServiceInstance> usable, IEnumerable<ServiceInstance> all, ServiceSplit? split, string? zone)
    {
        if (split?.Divide(usable) is not { Count: > 0 } groups)
        {
            return PreferZone(usable, all, zone);
        }

        var weighted = groups.SelectMany(group => Scale(
            PreferZone(group.Members, all.Where(one => group.Share.Takes(one.Version, one.Tags)), zone), group.Part));
        var others = usable.Except(groups.SelectMany(static group => group.Members));
        return [.. weighted, .. others.Select(static instance => instance with { Weight = 0 })];
    }

    /// <summary>Returns the instances of all sites, each site with its share.</summary>
    public static IReadOnlyList<ServiceInstance> Combine(IReadOnlyList<ServiceInstance>[] sites, SiteShares shares) =>
        [.. sites.SelectMany((instances, site) => Scale(instances, shares.ShareOf(site)))];

    private static IReadOnlyList<ServiceInstance> PreferZone(
        IReadOnlyList<ServiceInstance> usable, IEnumerable<ServiceInstance> all, string? zone)
    {
        var isNear = usable.Where(static instance => instance.Weight > 0).ToLookup(instance => instance.Zone == zone);
        if (zone is null || isNear.Count < 2)
        {
            return usable;
        }

        var registered = Level.Of(all.Where(instance => instance.Zone == zone), SiteStatus.Active).Registered;
        var share = new Level(isNear[true].Sum(static instance => (double)instance.Weight), registered).Capacity;
        var unweighted = usable.Where(static instance => instance.Weight <= 0);
        return [.. Scale([.. isNear[true]], share), .. Scale([.. isNear[false]], 1 - share), .. unweighted];
    }

    private static IEnumerable<ServiceInstance> Scale(IReadOnlyList<ServiceInstance> instances, double share)
    {
        var sum = instances.Sum(static instance => (double)Math.Max(instance.Weight, 0));
        return instances.Select(instance => instance with
        {
            Weight = (int)Math.Ceiling(Total * share * (sum == 0 ? 1.0 / instances.Count : Math.Max(instance.Weight, 0) / sum)),
        });
    }
}
