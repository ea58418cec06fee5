using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.LoadBalancing;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Chooses an instance for a request by the policy of its service. The candidates are computed once for each list of destinations from
/// YARP, and again every <see cref="WarmingStep"/> during the slow start of an instance. Any thread.
/// </summary>
internal sealed class ServiceBalancer(
    IOptions<CoordinationProxyOptions> options, Random random, SlowStart slowStart, ConnectionCounts connections, TimeProvider time,
    SiteSelection sites) : ILoadBalancingPolicy
{
    public const string PolicyName = "Coordination";

    private static readonly TimeSpan WarmingStep = TimeSpan.FromMilliseconds(100);

    private readonly string? _zone = options.Value.Zone;
    private readonly ConditionalWeakTable<ClusterState, Turns> _turns = [];
    private readonly ConditionalWeakTable<IReadOnlyList<DestinationState>, View> _views = [];

    /// <inheritdoc/>
    public string Name => PolicyName;

    /// <inheritdoc/>
    public DestinationState? PickDestination(
        HttpContext context, ClusterState cluster, IReadOnlyList<DestinationState> availableDestinations)
    {
        if (availableDestinations.Count <= 1)
        {
            return availableDestinations.Count == 0 ? null : availableDestinations[0];
        }

        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var headers = context.Request.Headers;
        var staysOpen =
            headers.Upgrade.Count > 0 || HttpMethods.IsConnect(context.Request.Method) || CallOutcomes.IsEventStream(headers.Accept);
        return Pick(cluster, policy, availableDestinations, policy.FindHashKey(context), isTimed: !staysOpen);
    }

    /// <summary>The middleware that chooses the site. It runs before the traffic split, which then applies within that site.</summary>
    public Task SelectSiteAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        if (ClusterPolicy.Of(proxied.Cluster.Config) is { Sites: not null } policy)
        {
            proxied.AvailableDestinations = SelectSite(
                proxied.Route.Cluster!, policy, proxied.AvailableDestinations, policy.FindHashKey(context));
        }

        return next(context);
    }

    /// <summary>Returns the destinations of one site. The parameters are those of <see cref="Pick"/>.</summary>
    public IReadOnlyList<DestinationState> SelectSite(
        ClusterState cluster, ServicePolicy policy, IReadOnlyList<DestinationState> available, string? hashed) => policy.Sites is null
        ? available
        : sites.Choose(cluster, available, hashed is null ? random.NextDouble() : StableHash.ToUnit(StableHash.Mix(StableHash.Of(hashed))));

    /// <summary>Chooses a destination for a request or a TCP connection.</summary>
    /// <param name="cluster">The service.</param>
    /// <param name="policy">Its policy.</param>
    /// <param name="available">The destinations to choose from.</param>
    /// <param name="hashed">The text to hash; null for no hashing.</param>
    /// <param name="isTimed">Whether it is a request whose latency is recorded. Connections are balanced by their number.</param>
    public DestinationState? Pick(
        ClusterState cluster, ServicePolicy policy, IReadOnlyList<DestinationState> available, string? hashed, bool isTimed = false)
    {
        available = SelectSite(cluster, policy, available, hashed);
        if (available.Count <= 1)
        {
            return available.Count == 0 ? null : available[0];
        }

        var zoned = CandidatesOf(cluster, policy, available);
        if (hashed is { } text)
        {
            // Other bits of the hash decide about the zone, so that the keys of a zone spread over all its instances.
            var key = StableHash.Of(text);
            return DestinationPicker.Owner(zoned.Choose(StableHash.ToUnit(StableHash.Mix(~key))), key);
        }

        var candidates = zoned.Choose(random.NextDouble());
        return policy.Balancing switch
        {
            BalancingAlgorithm.RoundRobin => DestinationPicker.RoundRobin(candidates, _turns.GetOrCreateValue(cluster).Next()),
            BalancingAlgorithm.LeastRequests => DestinationPicker.LeastRequests(candidates, random),
            BalancingAlgorithm.Random or BalancingAlgorithm.Hash => DestinationPicker.Any(candidates, random),
            null or BalancingAlgorithm.Adaptive when isTimed =>
                candidates.ChooseAdaptively(TrafficStates.Of(cluster), random, time.GetMonotonic()),
            _ => DestinationPicker.PowerOfTwo(candidates, random),
        };
    }

    private ZonedCandidates CandidatesOf(ClusterState cluster, ServicePolicy policy, IReadOnlyList<DestinationState> available)
    {
        if (_views.TryGetValue(available, out var view) && ReferenceEquals(view.Policy, policy)
            && (!view.IsWarming || time.GetElapsedTime(view.MadeAt) < WarmingStep))
        {
            return view.Zoned;
        }

        view = BuildView(cluster, policy, available);
        _views.AddOrUpdate(available, view);
        return view.Zoned;
    }

    private View BuildView(ClusterState cluster, ServicePolicy policy, IReadOnlyList<DestinationState> available)
    {
        var chosen = DrainingReserve.Preferred(available);
        var isReserve = DrainingReserve.IsDraining(chosen[0]);
        var isWarming = false;
        List<(DestinationState Destination, double Weight)> near = [];
        List<(DestinationState Destination, double Weight)> far = [];
        foreach (var destination in chosen)
        {
            var factor = slowStart.FactorOf(destination, policy.SlowStart ?? TimeSpan.Zero);
            isWarming |= factor < 1;
            var traits = DestinationTraits.Read(destination.Model.Config.Metadata);
            (_zone is not null && traits.Zone == _zone ? near : far).Add((destination, traits.Weight * factor));
        }

        // Weights without slow start, so that a starting instance does not count as unhealthy. Nor do the instances of other shares.
        var shares = chosen.Select(destination => TrafficSplit.FindShare(policy, destination)).ToHashSet();
        var nearWeight = near.Count == 0 ? 0 : cluster.DestinationsState.AllDestinations
            .Where(destination => RemoteInstances.SiteOf(destination) == RemoteInstances.SiteOf(chosen[0]))
            .Where(destination => shares.Contains(TrafficSplit.FindShare(policy, destination)))
            .Select(destination => DestinationTraits.Read(destination.Model.Config.Metadata))
            .Where(traits => traits.Zone == _zone && traits.IsDraining == isReserve)
            .Sum(traits => (double)traits.Weight);
        var warmth = near.Count == 0 ? 1 : near.Average(
            member => slowStart.FactorOf(member.Destination, policy.SlowStart ?? TimeSpan.Zero));
        return new View(
            policy,
            ZonedCandidates.Of(new Candidates(near, connections), new Candidates(far, connections), nearWeight * warmth),
            isWarming, time.GetTimestamp());
    }

    /// <param name="Policy">The policy it was computed for.</param>
    /// <param name="Zoned">The candidates.</param>
    /// <param name="IsWarming">Whether a slow start changes the weights.</param>
    /// <param name="MadeAt">When it was computed.</param>
    private sealed record View(ServicePolicy Policy, ZonedCandidates Zoned, bool IsWarming, long MadeAt);

    /// <summary>The round-robin position of a service. It continues when instances change.</summary>
    private sealed class Turns
    {
        private ulong _next = ulong.MaxValue;

        public ulong Next() => Interlocked.Increment(ref _next);
    }
}
