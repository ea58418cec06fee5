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

        // Clients never use draining instances, which are in maintenance here.
        Registration[] registered = [.. all];
        var weighted = split.Weigh([.. registered.Select(static one => one.Instance with { Health = one.Status })]);
        return CatalogContent.WithWeightUnits(registered.Zip(weighted, static (one, weight) => one with { Weight = WeightOf(weight) }));

        static int WeightOf(ServiceInstance instance) => instance.SplitWeight ?? instance.Weight;
    }

    /// <summary>Returns the entries for the instances that a request selects.</summary>
    /// <param name="selected">The instances with the requested tags and nodes.</param>
    /// <param name="json">Writes the entries.</param>
    /// <param name="needsPassing">Whether all checks of an entry must pass.</param>
    /// <param name="filter">The request's filter; null for none.</param>
    public static IEnumerable<JsonObject> List(
        IEnumerable<Registration> selected, CatalogJson json, bool needsPassing, Func<JsonNode, bool>? filter)
    {
        var matching = selected.Where(Matches).ToList();
        var worst = needsPassing ? InstanceHealth.Passing : InstanceHealth.Warning;
        var hasWeighted = matching.Exists(one => one.Weight > 0 && one.Status <= worst);
        return from one in matching
               let shown = hasWeighted && one.Weight <= 0 ? one with { Checks = [.. one.Checks, NoTraffic] } : one
               where (!needsPassing || shown.Status == InstanceHealth.Passing) && (ReferenceEquals(shown, one) || Matches(shown))
               select json.HealthEntry(shown);

        bool Matches(Registration one) =>
            filter is null || filter(json.HealthEntry(one.Checks.Count == 0 ? one with { Checks = [NodeIsAlive] } : one));
    }
}
