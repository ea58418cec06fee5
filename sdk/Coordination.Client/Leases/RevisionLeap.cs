namespace Coordination.Client;

/// <summary>Recognizes a restore or a repair by its revisions and terms, which continue at the clock.</summary>
internal static class RevisionLeap
{
    /// <summary>More than any store writes. Revisions that are raised to the clock skip a million for each second.</summary>
    private const int RevisionsPerSecondMax = 500_000;

    /// <summary>The year 2001 in milliseconds since 1970. Elections alone never reach this term.</summary>
    private const ulong ClockTermMin = 1_000_000_000_000;

    /// <summary>Two restores are more than a second apart, and a reader does not miss so many elections.</summary>
    private const ulong ElectionsMax = 1_000;

    public static bool IsTermOfRestore(ulong term) => term >= ClockTermMin;

    /// <summary>Returns whether the cluster was restored between two responses. An earlier term of 0 is unknown.</summary>
    public static bool IsRestoreBetween(ulong earlierTerm, ulong laterTerm) =>
        earlierTerm > 0 && IsTermOfRestore(laterTerm) && laterTerm > earlierTerm + ElectionsMax;

    /// <summary>Returns whether writes cannot explain so many revisions in a time.</summary>
    public static bool IsLeap(long revisions, TimeSpan elapsed) => revisions > Math.Max(1, elapsed.TotalSeconds) * RevisionsPerSecondMax;
}
