using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Coordination.Recipes;

/// <summary>
/// The traces and metrics of the recipes. They have the client's name, so that programs enable both at once. Names, units and attributes
/// follow OpenTelemetry's conventions.
/// </summary>
internal static class RecipeTelemetry
{
    public static readonly ActivitySource Activities = new(ClientTelemetry.Name);

    private static readonly Meter Meter = new(ClientTelemetry.Name);

    /// <summary>The bounds of durations, in seconds: from requests to the store up to the work of a night.</summary>
    private static readonly InstrumentAdvice<double> Durations =
        new() { HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1_800, 7_200] };

    private static readonly Histogram<double> LockWaits =
        CreateHistogram("coordination.lock.wait.duration", "The time until a lock was acquired.");

    /// <summary>Separate from <see cref="LockWaits"/>, whose count is the number of acquisitions in released dashboards.</summary>
    private static readonly Histogram<double> FailedLockWaits =
        CreateHistogram("coordination.lock.failed_wait.duration", "The duration of waits that ended without the lock.");

    private static readonly Counter<long> OverdueLocks =
        Meter.CreateCounter<long>("coordination.lock.overdue", "{hold}", "Holds that exceeded their maximum hold time.");

    private static readonly Histogram<double> LockHolds =
        CreateHistogram("coordination.lock.hold.duration", "The time for which locks were held.");

    private static readonly Histogram<double> Deliveries =
        CreateHistogram("coordination.queue.process.duration", "The time to process a message.");

    private static readonly Histogram<double> Runs =
        CreateHistogram("coordination.job.run.duration", "The duration of runs of scheduled jobs.");

    private static readonly UpDownCounter<long> Leaderships =
        Meter.CreateUpDownCounter<long>("coordination.election.leading", "{election}", "Elections that this process leads.");

    private static readonly Counter<long> Messages =
        Meter.CreateCounter<long>("coordination.queue.messages.sent", "{message}", "Messages that were enqueued.");

    private static readonly NameGroups Elections = new(hidesIds: false);

    public static void LockAcquired(Key name, TimeSpan wait) => LockWaits.Record(Seconds(wait), LockTag(LockWaits, name));

    /// <param name="name">The name of the lock.</param>
    /// <param name="wait">The duration of the wait.</param>
    /// <param name="outcome">How it ended: <c>timeout</c>, <c>cancelled</c> or <c>failed</c>.</param>
    public static void LockWaitFailed(Key name, TimeSpan wait, string outcome) =>
        FailedLockWaits.Record(Seconds(wait), LockTag(FailedLockWaits, name), new("coordination.outcome", outcome));

    public static void LockOverdue(Key name) => OverdueLocks.Add(1, LockTag(OverdueLocks, name));

    /// <param name="name">The name of the lock.</param>
    /// <param name="held">The time since it was acquired.</param>
    /// <param name="isLost">Whether it was lost before it was released.</param>
    public static void LockReleased(Key name, TimeSpan held, bool isLost) =>
        LockHolds.Record(Seconds(held), LockTag(LockHolds, name), new("coordination.lock.lost", isLost));

    public static void LeadershipChanged(Key election, int change) => Leaderships.Add(
        change, new KeyValuePair<string, object?>("coordination.election.name", Elections.Classify(ShardKeys.HideShard(election))));

    public static void MessageSent(Key queue) =>
        Messages.Add(1, new KeyValuePair<string, object?>("messaging.destination.name", queue.ToString()));

    /// <param name="queue">The name of the queue.</param>
    /// <param name="duration">The duration of the work.</param>
    /// <param name="outcome">How it ended: <c>succeeded</c>, <c>failed</c> or <c>interrupted</c>.</param>
    public static void MessageProcessed(string queue, TimeSpan duration, string outcome) =>
        Deliveries.Record(Seconds(duration), new("messaging.destination.name", queue), new("coordination.outcome", outcome));

    /// <param name="job">The name of the job.</param>
    /// <param name="duration">The duration of the run.</param>
    /// <param name="outcome">How it ended: <c>succeeded</c>, <c>failed</c>, <c>interrupted</c> or <c>skipped</c>.</param>
    public static void JobRan(string job, TimeSpan duration, string outcome) =>
        Runs.Record(Seconds(duration), new("coordination.job.name", job), new("coordination.outcome", outcome));

    private static Histogram<double> CreateHistogram(string name, string description) =>
        Meter.CreateHistogram(name, "s", description, tags: null, Durations);

    /// <summary>Wall clocks can be set back.</summary>
    private static double Seconds(TimeSpan duration) => Math.Max(0, duration.TotalSeconds);

    private static KeyValuePair<string, object?> LockTag(Instrument instrument, Key name) =>
        instrument.Enabled ? new("coordination.lock.group", LockTelemetry.GroupOf(name)) : default;
}
