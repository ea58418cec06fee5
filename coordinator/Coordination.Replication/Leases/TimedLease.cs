using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Leases;

/// <summary>A lease with its expiry. Guarded by the lock of <see cref="LeaseTimers"/>.</summary>
internal sealed class TimedLease(long id, long ttlSeconds)
{
    public long Id { get; } = id;

    public long TtlSeconds { get; } = ttlSeconds;

    /// <summary>Gets or sets the timestamp at which the lease expires.</summary>
    public long Expiry { get; set; }

    /// <summary>Gets or sets a value that indicates whether the state has, or will have, a checkpoint that a renewal must remove.</summary>
    public bool IsCheckpointed { get; set; }

    /// <summary>Gets or sets a value that indicates whether the lease is unchanged since this replica became the leader.</summary>
    public bool IsInherited { get; set; }

    /// <inheritdoc cref="StateMachine.Store.StoredLease.IsUnconfirmed"/>
    public bool IsUnconfirmed { get; set; }

    /// <summary>
    /// Set while a checkpoint is being removed. Completes when it is, when the lease is revoked, or when this replica is no longer the
    /// leader.
    /// </summary>
    public TaskCompletionSource<LeaseRenewal>? CheckpointRemoval { get; set; }

    /// <summary>
    /// Set while the expired lease is being revoked. Completes when it is, or when this replica is no longer the leader.
    /// </summary>
    public TaskCompletionSource<LeaseRenewal>? Revocation { get; set; }

    /// <summary>Returns the checkpoint for a remaining time.</summary>
    public LeaseRemaining ToCheckpoint(long seconds) => new(Id, Math.Min(seconds, TtlSeconds) + (IsUnconfirmed ? TtlSeconds : 0));

    /// <summary>Completes all pending renewals.</summary>
    public void End(LeaseRenewal answer)
    {
        IsInherited = false;
        CheckpointRemoval?.TrySetResult(answer);
        Revocation?.TrySetResult(answer);
    }
}
