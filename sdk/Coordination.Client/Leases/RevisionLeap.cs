namespace Coordination.Client;

/// <summary>Recognizes a restore or a repair by its revisions, which continue at the clock.</summary>
internal static class RevisionLeap
{
    /// <summary>More than any store writes. Revisions that are raised to the clock skip a million for each second.</summary>
    private const int RevisionsPerSecondMax = 500_000;

    /// <summary>Returns whether writes cannot explain so many revisions in a time.</summary>
    public static bool IsLeap(long revisions, TimeSpan elapsed) => revisions > Math.Max(1, elapsed.TotalSeconds) * RevisionsPerSecondMax;
}
