namespace Coordination.Recipes;

/// <summary>A share of a traffic split.</summary>
/// <param name="Version">The version of its instances; null for any.</param>
/// <param name="Tag">The tag of its instances; null for any.</param>
/// <param name="Weight">The relative share.</param>
internal sealed record SplitShare(string? Version, string? Tag, int Weight)
{
    public const int WeightMax = 1_000_000;

    public bool Takes(string? version, IReadOnlyList<string> tags) =>
        (Version is null || version == Version) && (Tag is null || tags.Contains(Tag, StringComparer.Ordinal));
}
