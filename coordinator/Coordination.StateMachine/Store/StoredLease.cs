using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Store;

/// <summary>A lease as it is stored. The attached keys are not included, since each key has its lease.</summary>
/// <param name="Id">The id.</param>
/// <param name="TtlSeconds">The granted time to live; 0 for a shadow.</param>
/// <param name="RemainingSeconds">The remaining time at the last checkpoint; 0 if there was none after the last renewal.</param>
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
}
