namespace Coordination.Replication.Watching;

/// <summary>The options of watches, including memory limits.</summary>
public sealed record WatchHubOptions
{
    /// <summary>The minimum of <see cref="ProgressNotifyInterval"/>.</summary>
    public static readonly TimeSpan ProgressNotifyIntervalMin = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The maximum of <see cref="ProgressNotifyInterval"/>, which is about the limit of a timer after the random delay was added.
    /// </summary>
    public static readonly TimeSpan ProgressNotifyIntervalMax = TimeSpan.FromDays(45);

    private readonly TimeSpan _progressNotifyInterval = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Gets the interval of progress notifications for idle watchers that requested them. A random delay of up to a tenth is added, so that
    /// streams do not send at the same time. The default is 10 minutes. Values are limited to the range from
    /// <see cref="ProgressNotifyIntervalMin"/>, as in etcd, to <see cref="ProgressNotifyIntervalMax"/>.
    /// </summary>
    public TimeSpan ProgressNotifyInterval
    {
        get => _progressNotifyInterval;
        init => _progressNotifyInterval = value < ProgressNotifyIntervalMin ? ProgressNotifyIntervalMin
            : value > ProgressNotifyIntervalMax ? ProgressNotifyIntervalMax : value;
    }

    /// <summary>
    /// Gets the size at which the events of one revision are split into several responses, for watchers that allow it. The default is 2
    /// MiB: etcd's largest request and 512 KiB.
    /// </summary>
    public long ResponseBytesMax { get; init; } = 2L << 20;

    /// <summary>
    /// Gets the maximum size of unsent events of one stream. Above it, the stream's watchers read history instead. The default is 4 MiB.
    /// </summary>
    public long StreamBytesMax { get; init; } = 4L << 20;

    /// <summary>Gets the size of unsent events at which a full stream accepts events again. The default is 256 KiB.</summary>
    public long StreamBytesLow { get; init; } = 256L << 10;

    /// <summary>
    /// Gets the maximum size of unsent events of all streams. Above it, every stream is full at <see cref="StreamBytesLow"/>. Shared events
    /// count for each stream. The default is 512 MiB.
    /// </summary>
    public long QueuedBytesMax { get; init; } = 512L << 20;

    /// <summary>
    /// Gets the memory for the unsent events of all streams, in which shared events count once. Above it, the slowest streams are dropped.
    /// The default is no limit.
    /// </summary>
    public long RetainedBytesMax { get; init; } = long.MaxValue;

    /// <summary>
    /// Gets the maximum size of unprocessed events. Above it, events are dropped and all watchers read history instead. The default is 64
    /// MiB.
    /// </summary>
    public long BacklogBytesMax { get; init; } = 64L << 20;

    /// <summary>Gets the maximum number of pending requests of one stream. Further requests wait. The default is 256.</summary>
    public int RequestsMax { get; init; } = 256;

    /// <summary>Gets the number of changes in a slice of history, which is read between live events. The default is 1,000.</summary>
    public int HistorySliceChanges { get; init; } = 1_000;

    /// <summary>Gets the size of events in a slice of history. The default is 4 MiB.</summary>
    public long HistorySliceBytes { get; init; } = 4L << 20;

    /// <summary>Gets the number of events above which a revision is read from history one event at a time. The default is 10,000.</summary>
    public int LargeRevisionEvents { get; init; } = 10_000;

    /// <summary>Gets the size of encoded events above which a revision is read in the same way. The default is 4 MiB.</summary>
    public long LargeRevisionBytes { get; init; } = 4L << 20;

    /// <summary>
    /// Gets the memory for the responses with the events of such a revision. Above it, the watchers with the largest responses are
    /// cancelled as compacted. The default is 1 GiB.
    /// </summary>
    public long RevisionBytesMax { get; init; } = 1L << 30;

    /// <summary>Gets the unsent events of all partitions of the host, which share the limits for them; null for a single hub.</summary>
    internal QueueBudget? SharedBudget { get; init; }

    /// <summary>Gets a function that returns the number of those partitions.</summary>
    internal Func<int> CountPartitions { get; init; } = static () => 1;

    /// <summary>Gets the scheduler of the hub's work.</summary>
    internal IReplicaScheduler Scheduler { get; init; } = ThreadPoolScheduler.Instance;
}
