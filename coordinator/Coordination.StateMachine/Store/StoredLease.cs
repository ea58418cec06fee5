using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Store;

/// <summary>A lease as it is stored. The attached keys are not included, since each key has its lease.</summary>
/// <param name="Id">The id.</param>
/// <param name="TtlSeconds">The granted time to live; 0 for a shadow.</param>
/// <param name="RemainingSeconds">
/// The remaining time at the last checkpoint; 0 if there was none after the last renewal. See <see cref="IsUnconfirmed"/> for values above
/// the time to live.
/// </param>
/// <param name="Incarnation">
/// The index of the log entry that granted the lease in its home partition. It distinguishes leases with the same id. It is 0 for leases
/// from versions without incarnations, and for shadows whose incarnation is unknown.
/// </param>
/// <param name="IsShadow">Whether the lease belongs to another partition, its home, which alone decides when it ends.</param>
/// <param name="Partitions">For a home lease, the other partitions that may have keys of it.</param>
public readonly record struct StoredLease(
    long Id,
    long TtlSeconds,
    long RemainingSeconds,
    ulong Incarnation = 0,
    bool IsShadow = false,
    PartitionSet Partitions = default)
{
    /// <summary>Gets the application that has granted a home lease; null for none.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the lease was restored from a backup, and has not been renewed since. Its checkpoints then have
    /// the time to live added. So a renewal removes the mark in every release, and earlier ones at most double the time.
    /// </summary>
    public bool IsUnconfirmed => RemainingSeconds > TtlSeconds;

    /// <summary>Gets the time that a new leader gives the lease.</summary>
    public long SecondsLeft => IsUnconfirmed ? RemainingSeconds - TtlSeconds : RemainingSeconds > 0 ? RemainingSeconds : TtlSeconds;

    /// <summary>Returns an unconfirmed lease with its full time, because it can have been renewed after the backup.</summary>
    public static StoredLease Restored(long id, long ttlSeconds) => new(id, ttlSeconds, RemainingSeconds: unchecked(2 * ttlSeconds));
}
