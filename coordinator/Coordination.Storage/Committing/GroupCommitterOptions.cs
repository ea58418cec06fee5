using Coordination.Storage.Wal;

namespace Coordination.Storage.Committing;

/// <summary>The limits of a <see cref="GroupCommitter"/>.</summary>
public sealed record GroupCommitterOptions
{
    /// <summary>Gets the number of items above which submitters are blocked. The default is 4096.</summary>
    public int QueueItemsMax { get; init; } = 4096;

    /// <summary>
    /// Gets the size of the queued entries in bytes above which submitters are blocked. An empty queue accepts a larger request. The
    /// default is 64 MiB.
    /// </summary>
    public long QueueBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// Gets a value that indicates whether a full queue blocks submitters. Otherwise it accepts their items, and they must hold back new
    /// entries while <see cref="ICommitter.IsFull"/> is true. The default is true.
    /// </summary>
    public bool BlocksSubmitters { get; init; } = true;

    /// <summary>
    /// Gets the size in bytes at which buffered requests are written as a batch. Taken items can form several batches, followed by one
    /// sync. The default is 4 MiB. It must be so far below <see cref="WalOptions.MaxBatchBytes"/> that the largest request still fits.
    /// </summary>
    public int BatchBytesTarget { get; init; } = 4 << 20;

    /// <summary>
    /// Gets the optional function that returns whether the calling thread will soon call <see cref="GroupCommitter.WriteHere"/> on the
    /// given committer. Such a thread writes a single small request itself, if the disk is fast and mostly idle. That takes less time than
    /// waking the committer's thread.
    /// </summary>
    public Func<GroupCommitter, bool>? WillWriteHere { get; init; }

    /// <summary>Gets the optional action before the callbacks of a group if the queue is empty.</summary>
    public Action? IdleCallbacksBegin { get; init; }

    /// <summary>Gets the optional action after these callbacks. It can run a small amount of work and submit requests.</summary>
    public Action? IdleCallbacksEnd { get; init; }
}
