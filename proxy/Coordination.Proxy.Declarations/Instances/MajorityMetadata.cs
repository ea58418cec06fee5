using System.Text;

namespace Coordination.Proxy;

/// <summary>
/// The <c>proxy.</c> metadata of a service if its instances differ. The metadata of the largest group of equal instances apply as a whole;
/// if groups are equally large, the larger share and then the lowest id decides. So all proxies choose the same.
/// </summary>
/// <param name="Representative">An instance of that group; null if there are no instances.</param>
/// <param name="Others">The ids of the instances with other metadata.</param>
internal sealed record MajorityMetadata(ServiceInstance? Representative, IReadOnlyList<string> Others)
{
    public static MajorityMetadata Of(IReadOnlyList<ServiceInstance> instances, ServicePolicy policy)
    {
        // The settings of an unproven or rolled-back version, such as a new health path, could take the proven version out of service.
        var proven = Prefer(Prefer(instances, one => WeightOf(one) > 0), one => policy.OldVersion is not { } old || one.Version == old);

        // Draining instances only count if all are draining, so that a new version replaces the metadata of the old one.
        var groups = Prefer(proven, static instance => !instance.IsDraining)
            .OrderByDescending(WeightOf).ThenBy(instance => instance.Id, StringComparer.Ordinal)
            .GroupBy(Canonical, StringComparer.Ordinal)
            .OrderByDescending(group => group.Count())
            .ToList();
        return groups.Count == 0
            ? new MajorityMetadata(null, [])
            : new MajorityMetadata(groups[0].First(), [.. groups.Skip(1).SelectMany(group => group).Select(instance => instance.Id)]);

        int WeightOf(ServiceInstance one) => policy.Split is { } shares ? ServiceSplit.WeightOf(shares, one.Version, one.Tags) : 1;
    }

    /// <summary>Returns the preferred instances; all instances if none is preferred.</summary>
    private static IReadOnlyList<ServiceInstance> Prefer(IReadOnlyList<ServiceInstance> all, Func<ServiceInstance, bool> isPreferred) =>
        all.Where(isPreferred).ToList() is { Count: > 0 } preferred ? preferred : all;

    /// <summary>Returns the <c>proxy.</c> metadata in a fixed order, as one text.</summary>
    private static string Canonical(ServiceInstance instance)
    {
        if (instance.Metadata.Count == 0)
        {
            return string.Empty;
        }

        var text = new StringBuilder();
        foreach (var (key, value) in MetadataKeys.Normalize(instance.Metadata))
        {
            if (!MetadataKeys.IsOfInstance(key))
            {
                // Lengths make the text unambiguous.
                text.Append(key.Length).Append(':').Append(key).Append(value.Length).Append(':').Append(value);
            }
        }

        return text.ToString();
    }
}
