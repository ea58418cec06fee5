namespace Coordination.ServiceDiscovery;

/// <summary>
/// The instances that a request may use. It draws a site and a share first, so that latency and errors move requests only within them.
/// Immutable.
/// </summary>
internal sealed class CallTargets
{
    private readonly CallTarget[] _all;
    private readonly ServiceSplit? _split;
    private readonly (CallTarget[] Targets, InstanceState[] States, WeightedDraw Weights)[] _groups;
    private readonly WeightedDraw _groupWeights;

    public CallTargets(IEnumerable<CallTarget> targets, ServiceSplit? split)
    {
        (_all, _split) = ([.. targets], split);
        var used = Array.FindAll(_all, static one => one.Instance.Weight > 0) is { Length: > 0 } weighted ? weighted : _all;
        _groups =
        [
            .. used.GroupBy(one => GroupOf(one.Instance, split)).Select(static group => (
                group.ToArray(), group.Select(static one => one.State).ToArray(), new WeightedDraw([.. group.Select(WeightOf)]))),
        ];
        _groupWeights = new WeightedDraw([.. _groups.Select(static group => group.Weights.Total)]);
    }

    public int Count => _all.Length;

    /// <summary>Returns the site and the share of an instance. The name of its service includes the site.</summary>
    public static (string Service, SplitShare? Share) GroupOf(ServiceInstance instance, ServiceSplit? split) =>
        (instance.Service, split?.Shares.FirstOrDefault(share => share.Takes(instance.Version, instance.Tags)));

    public CallTargets Without(List<CallTarget> tried) =>
        new(_all.Where(one => !tried.Exists(other => other.State == one.State)), _split);

    /// <summary>Returns the owner of a key, or else a good instance; null if there is none.</summary>
    public CallTarget? Choose(string? key, ServiceTraffic service, Random random, TimeSpan now)
    {
        if (_all.Length == 0 || key is not null)
        {
            return FindOwner(StableHash.Of(key ?? string.Empty));
        }

        var (targets, states, weights) = _groups[_groupWeights.At(random.NextDouble())];
        return targets[AdaptiveChoice.Choose(states, weights, service, random, now)];
    }

    private static double WeightOf(CallTarget target) => Math.Max(1, target.Instance.Weight);

    private CallTarget? FindOwner(ulong key) =>
        _groups.SelectMany(static group => group.Targets).MaxBy(one => StableHash.Score(key, one.Hash, WeightOf(one)));
}
