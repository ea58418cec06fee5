using System.Text;

namespace Coordination.Proxy;

/// <summary>
/// The <c>proxy.</c> metadata of a service if its instances differ. The metadata of the largest group of equal instances apply as a whole;
/// if groups are equally large, the instance with the lowest id decides. So all proxies choose the same.
/// </summary>
/// <param name="Representative">An instance of that group; null if there are no instances.</param>
/// <param name="Others">The ids of the instances with other metadata.</param>
internal sealed record MajorityMetadata(ServiceInstance? Representative, IReadOnlyList<string> Others)
{
    public static MajorityMetadata Of(IReadOnlyCollection<ServiceInstance> instances)
    {
        // Draining instances only count if all are draining, so that a new version replaces the metadata of the old one.
        var staying = instances.Where(instance => !instance.IsDraining).ToList();
        var voters = staying.Count > 0 ? staying : [.. instances];
        var groups = voters.OrderBy(instance => instance.Id, StringComparer.Ordinal)
            .GroupBy(Canonical, StringComparer.Ordinal)
            .OrderByDescending(group => group.Count())
            .ToList();
        return groups.Count == 0
            ? new MajorityMetadata(null, [])
            : new MajorityMetadata(groups[0].First(), [.. groups.Skip(1).SelectMany(group => group).Select(instance => instance.Id)]);
    }

    /// <summary>Returns the <c>proxy.</c> metadata in a fixed order, as one text.</summary>
    private static string Canonical(ServiceInstance instance)
    {
        if (instance.Metadata.Count == 0)
        {
            return string.Empty;
        }

        var text = new StringBuilder();
        foreach (var (key, value) in instance.Metadata.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (key.StartsWith(MetadataKeys.Prefix, StringComparison.Ordinal) && key != MetadataKeys.Scheme)
            {
                // Lengths make the text unambiguous.
                text.Append(key.Length).Append(':').Append(key).Append(value.Length).Append(':').Append(value);
            }
        }

        return text.ToString();
    }
}
