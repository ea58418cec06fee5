using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine;

/// <summary>
/// Estimates the memory of a state from what it contains. The size of the heap would not do: it includes garbage, caches and buffers, which
/// a process that has just started does not have.
/// </summary>
internal static class StateMemory
{
    /// <summary>A key with its newest version, its place in the index, and the header of its array.</summary>
    private const int KeyOverheadBytes = 148;

    /// <summary>The superseded versions of a key, without their number.</summary>
    private const int HistoryOverheadBytes = 108;

    /// <summary>A superseded version.</summary>
    private const int VersionBytes = 14;

    /// <summary>A lease, and the leader's timer for it.</summary>
    private const int LeaseBytes = 320;

    /// <summary>A key in the set of its lease.</summary>
    private const int LeaseKeyBytes = 56;

    /// <summary>Returns the approximate size in bytes.</summary>
    /// <param name="index">The keys.</param>
    /// <param name="versions">The number of versions of all keys.</param>
    /// <param name="leases">The leases.</param>
    public static long Estimate(KeyTree index, long versions, LeaseTable leases)
    {
        // It is not known how many keys have a history, so this assumes the most.
        var superseded = Math.Max(0, versions - index.KeyCount);
        return (index.KeyCount * KeyOverheadBytes) + index.KeyBytes
            + (Math.Min(superseded, index.KeyCount) * HistoryOverheadBytes) + (superseded * VersionBytes)
            + (leases.All.Count * LeaseBytes) + (leases.KeyCount * LeaseKeyBytes);
    }

    /// <summary>Returns the part of <see cref="Estimate"/> that a compaction can free: deleted keys and superseded versions.</summary>
    public static long EstimateHistory(KeyTree index, long versions)
    {
        var superseded = Math.Max(0, versions - index.KeyCount);
        var deleted = index.KeyCount - index.View().LiveCount;
        return (deleted * KeyOverheadBytes) + index.KeyBytes - index.LiveKeyBytes
            + (Math.Min(superseded, index.KeyCount) * HistoryOverheadBytes) + (superseded * VersionBytes);
    }
}
