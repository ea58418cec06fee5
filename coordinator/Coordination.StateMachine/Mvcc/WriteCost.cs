using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>What it takes at most to apply a write, beyond the effort that is proportional to its size.</summary>
/// <param name="Steps">The work. A step is the visit of one key in the index.</param>
/// <param name="Bytes">The memory for the keys and values that it loads.</param>
public readonly record struct WriteCost(long Steps, long Bytes)
{
    /// <summary>The work that a write may always take. A large partition allows more (<see cref="StoreView.WriteStepsMax"/>).</summary>
    public const long StepsAllowed = 1_000_000;

    /// <summary>The steps to sort a key.</summary>
    internal const int SortSteps = 3;

    /// <summary>The objects for an item in a list of leases or keys.</summary>
    private const int ItemBytes = 48;

    private const int LoadSteps = 16;
    private const int BytesPerStep = 256;

    /// <summary>Gets the number of comparisons and operations in a transaction, including nested ones.</summary>
    public long Operations { get; init; }

    /// <summary>Returns the steps for each key of a scan, which compares it with the end of the range.</summary>
    internal static long StepsToVisit(KeyRange range) => 1 + ((range.End?.Length ?? 0) / BytesPerStep);

    /// <summary>Returns the cost of copying a list, and of checking the permission for some keys.</summary>
    internal static WriteCost OfList(long items, long bytes, long keys) =>
        new(StepsToLoad(items + keys, bytes), (items * ItemBytes) + bytes);

    internal static long StepsToLoad(long keys, long bytes) => (keys * LoadSteps) + (bytes / BytesPerStep);
}
