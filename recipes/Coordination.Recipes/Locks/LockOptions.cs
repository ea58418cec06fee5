namespace Coordination.Recipes;

/// <summary>The options of a lock.</summary>
public sealed record LockOptions
{
    internal static readonly LockOptions Default = new();

    /// <summary>
    /// Gets the time after which the lock becomes available when its holder crashed or is disconnected: the time to live of the lease of
    /// each acquisition. Rounded up to whole seconds; servers raise it to their minimum, 2 seconds by default. It has no effect if the
    /// caller provides the session or lease.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Gets the time for which the lock stays unavailable after a holder with this option was lost without releasing it. Requests of that
    /// holder that are still running, and that no fencing token rejects, have this time to end. The delay starts when the next waiter
    /// notices the loss. The server measures it as the time to live of a lease: in whole seconds, and not below its minimum, 2 seconds by
    /// default. Programs that do not use this library, such as etcdctl, ignore the delay. While such a lock is held, the key
    /// <c>NAME.delay</c> exists.
    /// </summary>
    /// <value>The default is zero: the next waiter acquires the lock immediately.</value>
    public TimeSpan LockDelay { get; init; }

    /// <summary>
    /// Gets the time after an acquisition at which the holder's work is cancelled. The handle then behaves as if the lock was lost: its
    /// <see cref="LockHandle.LostToken"/> is cancelled, and its writes fail. The lock stays held until the handle is disposed, because the
    /// work can still be running. From 1 millisecond to 49 days. <see cref="Timeout.InfiniteTimeSpan"/> declares that the lock is meant to
    /// be held for as long as the process runs, so that <c>coordctl doctor</c> does not report it.
    /// </summary>
    /// <value>The default is null: no limit.</value>
    public TimeSpan? MaxHoldTime { get; init; }

    /// <summary>Gets the clock of timeouts. Leases use the client's clock.</summary>
    /// <value>The default is <see cref="TimeProvider.System"/>.</value>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Gets a value that indicates whether each key below the name is a waiter, as for etcd's services and tools.</summary>
    internal bool CountsAllKeys { get; init; }

    /// <summary>Gets a value that indicates whether the caller has found such a key outside of the queue.</summary>
    internal bool IsBlocked { get; init; }

    /// <summary>Gets the keys and fencing tokens of locks that parent processes hold; null for none.</summary>
    internal IReadOnlyDictionary<string, string>? ParentHolds { get; init; }

    /// <summary>Gets the waiter table of the server that acquires the lock for its client; null in other processes.</summary>
    internal ILocalQueues? Table { get; init; }

    internal LockOptions Check()
    {
        Durations.ThrowIfNoTimeToLive(TimeToLive, nameof(TimeToLive));
        DurationLimits.Check(LockDelay, TimeSpan.Zero, Durations.TimeToLiveMax);
        if (MaxHoldTime is { } limit && limit != Timeout.InfiniteTimeSpan)
        {
            DurationLimits.Check(limit, DurationLimits.TimerMin, DurationLimits.TimerMax, nameof(MaxHoldTime));
        }

        return this;
    }
}
