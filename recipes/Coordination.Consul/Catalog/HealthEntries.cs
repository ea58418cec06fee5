namespace Coordination.Consul;

/// <summary>
/// Creates the entries of <c>health/service</c>, by which clients send traffic. Most clients ignore weights, so an instance that should get
/// no traffic has a critical check. As in DNS, it stays usable if the request selects no better one.
/// </summary>
internal static class HealthEntries
{
    private static readonly Check NoTraffic = new(
        "_no_traffic", "Share of the traffic", InstanceHealth.Critical, "A rollout, a split or its weight gives this instance no traffic.");

    /// <summary>Consul has this check for each node, so filters expect at least one passing check.</summary>
    private static readonly Check NodeIsAlive = new("serfHealth", "Serf Health Status");

    /// <summary>Returns the instances of a service with the weights that follow from its split.</summary>
    public static IEnumerable<Registration> Weigh(IEnumerable<Registration> all, ServiceSplit? split)
    {
        if (split is null)
        {
            return all;
        }

        Registration[] registered = [.. all];
        var weighted = split.Weigh([.. registered.Select(static one => one.Instance with { Health = HealthOf(one) })]);
        return CatalogContent.WithWeightUnits(registered.Zip(weighted, (one, copy) => one with
        {
            Weight = copy.SplitWeight ?? copy.Weight,
            HasShare = copy.SplitWeight > 0,
            IsOutsideSplit = ServiceSplit.WeightOf(split.Shares, copy.Version, copy.Tags) == 0,
        }));

        // A draining instance is in maintenance here, but keeps its share as it does for the other readers.
        static InstanceHealth HealthOf(Registration one) => one.Instance.IsDraining
            ? one.Checks.Where(static check => !IsMaintenance(check)).Select(static check => check.Status).Append(one.Instance.Health).Max()
            : one.Status;
    }

    /// <summary>Returns the entries for the instances that a request selects.</summary>
    /// <param name="selected">The instances with the requested tags and nodes.</param>
    /// <param name="json">Writes the entries.</param>
    /// <param name="needsPassing">Whether all checks of an entry must pass.</param>
    /// <param name="filter">The request's filter; null for none.</param>
    public static IEnumerable<JsonObject> List(
        IEnumerable<Registration> selected, CatalogJson json, bool needsPassing, Func<JsonNode, bool>? filter)
    {
        Registration[] all = [.. selected];
        var worst = needsPassing ? InstanceHealth.Passing : InstanceHealth.Warning;
        var hasWeighted = Array.Exists(all, one => one.Weight > 0 && one.Status <= worst && Matches(one));

        // A condition on health can select a standby with the weight 0, but never a version that a split excludes.
        var hasShare = Array.Exists(all, one => one.HasShare && (Matches(one) || Matches(WithStatus(one, InstanceHealth.Passing))));
        return from one in all
               let isExcluded = (hasWeighted && one.Weight <= 0) || (hasShare && one.IsOutsideSplit)
               let shown = isExcluded ? one with { Checks = [.. one.Checks, NoTraffic] } : one
               where (!needsPassing || shown.Status == InstanceHealth.Passing) && Matches(one)
                   && (!isExcluded || Matches(WithStatus(shown, InstanceHealth.Critical)))
               select json.HealthEntry(shown);

        bool Matches(Registration one) =>
            filter is null || filter(json.HealthEntry(one.Checks.Count == 0 ? one with { Checks = [NodeIsAlive] } : one));
    }

    /// <summary>Sets the status of all checks, because a filter on checks matches if any single check does.</summary>
    private static Registration WithStatus(Registration one, InstanceHealth status) =>
        one with { Checks = [.. one.Checks.Select(check => check with { Status = status })] };

    private static bool IsMaintenance(Check check) =>
        check.Id == Check.NodeMaintenanceId || check.Id.StartsWith(Check.MaintenancePrefix, StringComparison.Ordinal);
}
