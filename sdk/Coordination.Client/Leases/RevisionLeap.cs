namespace Coordination.Client;

/// <summary>Recognizes a restore or a repair by its revisions and terms, which continue at the clock.</summary>
internal static class RevisionLeap
{
    /// <summary>More than any store writes. Revisions that are raised to the clock skip a million for each second.</summary>
    private const int RevisionsPerSecondMax = 500_000;

    /// <summary>The year 2001 in milliseconds since 1970. Elections alone never reach this term.</summary>
    private const ulong ClockTermMin = 1_000_000_000_000;

    public static bool IsTermOfRestore(ulong term) => term >= ClockTermMin;

    /// <summary>Returns whether writes cannot explain so many revisions in a time.</summary>
    public static bool IsLeap(long revisions, TimeSpan elapsed) => revisions > Math.Max(1, elapsed.TotalSeconds) * RevisionsPerSecondMax;
}
