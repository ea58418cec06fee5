using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Splits the requests of a service by version or tag: it draws a share and keeps only the instances of that share. The draw is random, or
/// follows from the key of a request that is balanced by hash. <see cref="ServiceSplit"/> has the rule for the shares. Any thread.
/// </summary>
internal sealed class TrafficSplit(Random random)
{
    /// <summary>Makes the share of a key independent of its site, zone and instance, which come from the same hash.</summary>
    private const ulong Salt = 0x5851_F42D_4C95_7F2D;

    private static readonly IReadOnlyList<SplitShare> NoShares = [];

    /// <summary>The groups for each list of destinations. YARP creates a new list when something changes.</summary>
    private readonly ConditionalWeakTable<IReadOnlyList<DestinationState>, Groups> _groups = [];

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        if (proxied.AvailableDestinations.Count > 1)
        {
            var policy = ClusterPolicy.Of(proxied.Cluster.Config);
            proxied.AvailableDestinations = Choose(
                policy.Split ?? NoShares, proxied.AvailableDestinations, policy.Split is null ? null : policy.FindHashKey(context));
        }

        return next(context);
    }

    /// <summary>Returns the share that a destination belongs to; null for none.</summary>
    public static SplitShare? FindShare(ServicePolicy policy, DestinationState destination) =>
        policy.Split?.FirstOrDefault(DestinationTraits.Read(destination.Model.Config.Metadata).IsIn);

    /// <summary>Returns whether the split gives requests to a destination. Without a split, all destinations get them.</summary>
    public static bool HasShare(ServicePolicy policy, DestinationState destination) =>
        policy.Split is null or [] || FindShare(policy, destination) is { Weight: > 0 };

    /// <summary>Returns the destinations of each share that gets requests; if none does, those that get them instead.</summary>
    public static IEnumerable<IReadOnlyList<DestinationState>> GroupsOf(
        IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available)
    {
        var groups = Groups.Of(shares, available);
        return groups.Members.Count > 0 ? groups.Members.Select(static member => member.Members) : [groups.Others];
    }

    /// <summary>Returns the destinations of the share for a key; of a random share without a key.</summary>
    public IReadOnlyList<DestinationState> Choose(
        IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available, string? hashed = null) =>
        Choose(shares, available, hashed is null ? random.NextDouble() : StableHash.ToUnit(StableHash.Mix(StableHash.Of(hashed) ^ Salt)));

    /// <summary>Returns the destinations of a share.</summary>
    /// <param name="shares">The shares.</param>
    /// <param name="available">The destinations of all shares.</param>
    /// <param name="draw">A random number, from 0 to below 1.</param>
    public IReadOnlyList<DestinationState> Choose(
        IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available, double draw)
    {
        var groups = GetGroups(shares, available);
        for (var i = 0; i < groups.Members.Count; i++)
        {
            draw -= groups.Members[i].Part;
            if (draw < 0)
            {
                return groups.Members[i].Members;
            }
        }

        return groups.Members.Count > 0 ? groups.Members[^1].Members : groups.Others;
    }

    /// <summary>Returns the destinations whose share has a weight; the same list for the same input.</summary>
    public IReadOnlyList<DestinationState> WithShare(IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available) =>
        GetGroups(shares, available).WithShare ??=
        [
            .. from one in available
               let traits = DestinationTraits.Read(one.Model.Config.Metadata)
               where ServiceSplit.WeightOf(shares, traits.Version, traits.Tags) > 0
               select one,
        ];

    private Groups GetGroups(IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available)
    {
        if (!_groups.TryGetValue(available, out var groups) || !ReferenceEquals(groups.Shares, shares))
        {
            groups = Groups.Of(shares, available);
            _groups.AddOrUpdate(available, groups);
        }

        return groups;
    }

    /// <param name="Shares">The shares.</param>
    /// <param name="Members">The shares that get requests.</param>
    /// <param name="Others">The destinations to use if no share has any.</param>
    private sealed record Groups(
        IReadOnlyList<SplitShare> Shares, IReadOnlyList<SplitGroup<DestinationState>> Members, IReadOnlyList<DestinationState> Others)
    {
        public IReadOnlyList<DestinationState>? WithShare { get; set; }

        public static Groups Of(IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available) => new(
            shares,
            ServiceSplit.Divide(
                shares, available, static (one, share) => DestinationTraits.Read(one.Model.Config.Metadata).IsIn(share),
                DrainingReserve.IsDraining),
            DrainingReserve.Preferred(available));
    }
}
