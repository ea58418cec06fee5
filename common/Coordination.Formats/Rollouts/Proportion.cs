namespace Coordination.Formats;

/// <summary>How many of some requests have a property, such as having failed.</summary>
internal readonly record struct Proportion(long Count, long Total)
{
    public double Rate => Total == 0 ? 0 : (double)Count / Total;

    public override string ToString() => FormattableString.Invariant($"{Count} of {Total} requests ({100 * Rate:0.##} %)");
}
