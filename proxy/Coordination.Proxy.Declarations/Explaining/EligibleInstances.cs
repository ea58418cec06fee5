namespace Coordination.Proxy;

/// <summary>The part of a route's requests that an instance gets.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Address">The URL of the route's port; null if it has none.</param>
/// <param name="Part">Its part, from 0 to 1.</param>
/// <param name="Reason">Why it gets no requests; null if it gets some.</param>
internal sealed record InstancePart(ServiceInstance Instance, string? Address, double Part, string? Reason)
{
    /// <summary>Gets the rounded part. It is 0 only if the instance gets no requests.</summary>
    public long Percent => Part > 0 ? Math.Max(1, (long)Math.Round(100 * Part)) : 0;
}

/// <summary>Finds the instances for a route by the registry and the reports of proxies. Each proxy also applies its zone.</summary>
internal static class EligibleInstances
{
    private static readonly ServiceSplit NoSplit = new([new SplitShare(null, null, 1)]);

    public static IReadOnlyList<InstancePart> Find(RoutePreview preview, RouteDeclaration route, string method)
    {
        var policy = preview.GetPolicy(route.Service);
        ServiceInstance[] all = [.. preview.Instances[route.Service]];
        var leader = ServiceLeader.Find(all);
        var isRead = route.Rules.Role is null && policy.Reads is not null && (HttpMethods.IsGet(method) || HttpMethods.IsHead(method));
        var role = route.Rules.Role ?? (isRead ? policy.Reads : policy.Role);
        if (isRead && role == InstanceRole.Follower && leader is not null && all.All(one => FindObstacle(one) is not null))
        {
            role = InstanceRole.Leader;
        }

        var able = Array.FindAll(all, one => FindObstacle(one) is null);
        var reports = preview.Sources.Reports;
        var ejections = reports.SelectMany(static report => report.Ejected ?? [])
            .Where(one => route.Service.Equals(one?.Service, StringComparison.OrdinalIgnoreCase)).ToLookup(static one => one.Id);

        // A proxy without requests reports nothing, but would eject the instance too. Ejected instances are the last resort.
        able = Array.FindAll(able, one => !ejections.Contains(one.Id)) is { Length: > 0 } healthy ? healthy : able;
        var split = policy.Split is { } shares && new ServiceSplit(shares) is var own && own.Divide(able).Count > 0 ? own : NoSplit;
        var weights = split.Weigh(able).ToLookup(static one => one.Id, static one => one.SplitWeight ?? 0);
        var total = Math.Max(1.0, weights.Sum(static weight => weight.Sum()));
        return
        [
            .. from one in all
               let weight = weights[one.Id].FirstOrDefault()
               let reason = weight > 0 ? null : FindObstacle(one) ?? FindEjection(one) ?? Explain(one)
               select new InstancePart(one, InstanceAddress.FindAt(one, route.Rules.Port), weight / total, reason),
        ];

        string? FindObstacle(ServiceInstance instance) =>
            instance.Health == InstanceHealth.Critical ? "it is critical"
            : InstanceAddress.Find(instance, out var error) is null ? error!.TrimEnd('.')
            : InstanceAddress.FindAt(instance, route.Rules.Port) is null ? $"it has no port '{route.Rules.Port}'"
            : role == InstanceRole.Leader && instance != leader ? "it is not the leader"
            : role == InstanceRole.Follower && instance == leader ? "it is the leader, and the request is for followers"
            : null;

        string? FindEjection(ServiceInstance instance) => ejections[instance.Id].ToList() is [var first, ..] found
            ? $"{found.Count} of {reports.Count} proxies have ejected it, because {first.Reason}"
            : null;

        string Explain(ServiceInstance instance) =>
            split.Shares.FirstOrDefault(share => share.Takes(instance.Version, instance.Tags)) is not { Weight: > 0 }
                ? $"the {(preview.FindRollout(route.Service) is null ? "split" : "rollout")} gives it no share"
                : instance.IsDraining ? "it is draining" : "its weight is 0";
    }

    /// <summary>Returns whether an authentication service has an instance for checks. Checks need an instance with a share.</summary>
    public static bool CanCheck(RoutePreview preview, string service)
    {
        var policy = preview.GetPolicy(service);
        ServiceInstance[] all = [.. preview.Instances[service]];
        var (isForLeader, leader) = ((policy.Reads ?? policy.Role) == InstanceRole.Leader, ServiceLeader.Find(all));
        var shares = policy.Split is null or [] || (isForLeader && policy.OldVersion is null) ? NoSplit.Shares : policy.Split;
        return all.Any(one => one.Health < InstanceHealth.Critical && InstanceAddress.Find(one, out _) is not null
            && (!isForLeader || one == leader) && ServiceSplit.WeightOf(shares, one.Version, one.Tags) > 0);
    }
}
