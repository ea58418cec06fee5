using System.Runtime.CompilerServices;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes;

/// <summary>The traffic split of one service, and the rule by which all readers of the registry apply it. Immutable.</summary>
internal sealed class ServiceSplit(IReadOnlyList<SplitShare> shares)
{
    /// <summary>The approximate sum of a service's effective weights. It fits the 16 bits of an SRV record.</summary>
    private const double Total = 10_000;

    private readonly ConditionalWeakTable<Instances, Instances> _weighted = [];

    public IReadOnlyList<SplitShare> Shares => shares;

    /// <summary>Returns the weight of the first share that matches an instance; 0 if the instance has no share.</summary>
    public static int WeightOf(IReadOnlyList<SplitShare> shares, string? version, IReadOnlyList<string> tags) =>
        shares.FirstOrDefault(share => share.Takes(version, tags))?.Weight ?? 0;

    /// <summary>
    /// Divides the traffic among the shares that have a weight and an available instance. An instance belongs to the first share that
    /// matches. Draining instances are used only if these shares have no others. If the result is empty, the split does not apply.
    /// </summary>
    /// <param name="shares">The shares.</param>
    /// <param name="available">The instances that are not critical, and that the reader has not found unhealthy itself.</param>
    /// <param name="isIn">Returns whether an instance matches a share.</param>
    /// <param name="isDraining">Returns whether an instance is draining.</param>
    public static IReadOnlyList<SplitGroup<T>> Divide<T>(
        IReadOnlyList<SplitShare> shares, IEnumerable<T> available, Func<T, SplitShare, bool> isIn, Func<T, bool> isDraining)
    {
        var members = available.Select(one => (One: one, Share: shares.FirstOrDefault(share => isIn(one, share))))
            .Where(static member => member.Share?.Weight > 0).ToList();
        var staying = members.FindAll(member => !isDraining(member.One));
        var byShare = (staying.Count > 0 ? staying : members).ToLookup(static member => member.Share!, static member => member.One);
        var total = byShare.Sum(static group => (double)group.Key.Weight);
        return [.. shares.Distinct().Where(byShare.Contains).Select(one => new SplitGroup<T>(one, one.Weight / total, [.. byShare[one]]))];
    }

    /// <summary>Divides the traffic among the instances that are not critical.</summary>
    public IReadOnlyList<SplitGroup<ServiceInstance>> Divide(IEnumerable<ServiceInstance> instances) => Divide(
        shares, instances.Where(static one => one.Health < InstanceHealth.Critical),
        static (one, share) => share.Takes(one.Version, one.Tags), static one => one.IsDraining);

    /// <summary>Returns the instances with their <see cref="ServiceInstance.SplitWeight"/>; the same object for the same input.</summary>
    public Instances Weigh(Instances instances) => _weighted.GetValue(
        instances, all => all.SetItems(Weigh([.. all.Values]).Select(static one => KeyValuePair.Create(one.Id, one))));

    /// <summary>Returns all instances of the service with their <see cref="ServiceInstance.SplitWeight"/>, in the same order.</summary>
    public IReadOnlyList<ServiceInstance> Weigh(IReadOnlyList<ServiceInstance> instances)
    {
        Dictionary<ServiceInstance, int> weights = new(ReferenceEqualityComparer.Instance);
        foreach (var (_, part, members) in Divide(instances))
        {
            var sum = members.Sum(static one => (double)Math.Max(one.Weight, 0));
            foreach (var member in members)
            {
                weights[member] = (int)Math.Ceiling(Total * part * (sum == 0 ? 1.0 / members.Count : Math.Max(member.Weight, 0) / sum));
            }
        }

        return weights.Count == 0 ? instances : [.. instances.Select(one => one with { SplitWeight = weights.GetValueOrDefault(one) })];
    }
}
