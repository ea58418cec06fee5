using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Splits the requests of a service by version or tag: it draws a share at random and keeps only the instances of that share. An instance
/// belongs to the first share that matches. Instances without a share, and shares with weight 0, get no requests while others are
/// available. Draining instances are used as a last resort. Any thread.
/// </summary>
internal sealed class TrafficSplit(Random random)
{
    private static readonly IReadOnlyList<SplitShare> NoShares = [];

    /// <summary>The groups for each list of destinations. YARP creates a new list when something changes.</summary>
    private readonly ConditionalWeakTable<IReadOnlyList<DestinationState>, Groups> _groups = [];

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        if (proxied.AvailableDestinations.Count > 1)
        {
            var shares = ClusterPolicy.Of(proxied.Cluster.Config).Split ?? NoShares;
            proxied.AvailableDestinations = Choose(shares, proxied.AvailableDestinations);
        }

        return next(context);
    }

    /// <summary>Returns the destinations of each share that gets requests; if none does, those that get them instead.</summary>
    public static IEnumerable<IReadOnlyList<DestinationState>> GroupsOf(
        IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available)
    {
        var groups = Groups.Of(shares, available);
        return groups.Members.Count > 0 ? groups.Members.Select(static member => member.Destinations) : [groups.Others];
    }

    /// <summary>Returns the destinations of a random share.</summary>
    public IReadOnlyList<DestinationState> Choose(IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available) =>
        Choose(shares, available, random.NextDouble());

    /// <summary>Returns the destinations of a share.</summary>
    /// <param name="shares">The shares.</param>
    /// <param name="available">The destinations of all shares.</param>
    /// <param name="draw">A random number, from 0 to below 1.</param>
    public IReadOnlyList<DestinationState> Choose(
        IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available, double draw)
    {
        if (!_groups.TryGetValue(available, out var groups) || !ReferenceEquals(groups.Shares, shares))
        {
            groups = Groups.Of(shares, available);
            _groups.AddOrUpdate(available, groups);
        }

        var left = draw * groups.Total;
        foreach (var (weight, members) in groups.Members)
        {
            left -= weight;
            if (left < 0)
            {
                return members;
            }
        }

        return groups.Members.Count > 0 ? groups.Members[^1].Destinations : groups.Others;
    }

    /// <param name="Shares">The shares.</param>
    /// <param name="Members">The shares that have destinations, with their weights.</param>
    /// <param name="Others">The destinations to use if no share has any.</param>
    private sealed record Groups(
        IReadOnlyList<SplitShare> Shares, IReadOnlyList<(int Weight, IReadOnlyList<DestinationState> Destinations)> Members,
        IReadOnlyList<DestinationState> Others)
    {
        public double Total { get; } = Members.Sum(member => (double)member.Weight);

        public static Groups Of(IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available)
        {
            var others = DrainingReserve.Preferred(available);
            var members = MembersOf(shares, others);
            return new Groups(shares, members.Count > 0 ? members : MembersOf(shares, available), others);
        }

        private static IReadOnlyList<(int Weight, IReadOnlyList<DestinationState> Destinations)> MembersOf(
            IReadOnlyList<SplitShare> shares, IReadOnlyList<DestinationState> available)
        {
            var members = shares.Select(_ => new List<DestinationState>()).ToArray();
            foreach (var destination in available)
            {
                var traits = DestinationTraits.Read(destination.Model.Config.Metadata);
                for (var i = 0; i < shares.Count; i++)
                {
                    if (traits.IsIn(shares[i]))
                    {
                        members[i].Add(destination);
                        break;
                    }
                }
            }

            return
            [
                .. shares.Zip(members)
                    .Where(pair => pair.Second.Count > 0 && pair.First.Weight > 0)
                    .Select(pair => (pair.First.Weight, (IReadOnlyList<DestinationState>)pair.Second)),
            ];
        }
    }
}
