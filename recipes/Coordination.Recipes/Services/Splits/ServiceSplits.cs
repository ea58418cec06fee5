using System.Runtime.CompilerServices;
using Services = System.Collections.Immutable.ImmutableSortedDictionary<
    string, System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>>;

namespace Coordination.Recipes;

/// <summary>The splits in force, by the case-insensitive name of the service. Immutable; an unchanged split is the same object.</summary>
internal sealed class ServiceSplits
{
    private readonly Dictionary<string, ServiceSplit> _splits;
    private readonly ConditionalWeakTable<Services, Services> _weighted = [];

    private ServiceSplits(Dictionary<string, ServiceSplit> splits) => _splits = splits;

    public static ServiceSplits None { get; } = new([]);

    public ServiceSplit? Find(string service) => _splits.GetValueOrDefault(service);

    /// <summary>Returns the splits of a document and of the rollouts, which replace them; this object if nothing has changed.</summary>
    public ServiceSplits With(IEnumerable<(string Service, IReadOnlyList<SplitShare> Shares)> document, IEnumerable<RolloutSplit> rollouts)
    {
        Dictionary<string, ServiceSplit> splits = new(StringComparer.OrdinalIgnoreCase);
        foreach (var (service, shares) in document.Concat(rollouts.Select(static one => (one.Service, SharesOf(one)))))
        {
            splits[service] = Find(service) is { } known && known.Shares.SequenceEqual(shares) ? known : new ServiceSplit(shares);
        }

        var next = new ServiceSplits(splits);
        return next.FindChanged(this).Any() ? next : this;

        static IReadOnlyList<SplitShare> SharesOf(RolloutSplit rollout) => rollout.GetShares();
    }

    /// <summary>Returns the services whose split was added, changed or removed.</summary>
    public IEnumerable<string> FindChanged(ServiceSplits before) =>
        _splits.Keys.Union(before._splits.Keys, StringComparer.OrdinalIgnoreCase).Where(service => Find(service) != before.Find(service));

    /// <summary>Returns the services with effective weights. Known input returns the same object, without an allocation.</summary>
    public Services Weigh(Services services) =>
        _splits.Count == 0 ? services : _weighted.TryGetValue(services, out var known) ? known : WeighFirst(services);

    private Services WeighFirst(Services services) => _weighted.GetValue(services, all => all.SetItems(
        from service in all
        let split = Find(service.Key)
        where split is not null
        select KeyValuePair.Create(service.Key, split.Weigh(service.Value))));
}
