using Coordination.Api.Timelines.Keeping;
using Coordination.StateMachine.Partitions;

namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// Turns the inputs of all replicas into records, and notes when each partition is recorded. After an exception, it leaves a gap in that
/// partition, and starts again a minute later. Only the keeper's thread uses it.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="host">The member.</param>
/// <param name="options">The limits.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class TimelineRecorder(TimelineStore store, ITimelineHost host, TimelineOptions options, ILogger logger)
{
    private readonly Dictionary<ReplicaFeed, Replica> _replicas = [];
    private readonly HashSet<Replica> _changed = [];
    private readonly HashSet<Replica> _incomplete = [];
    private readonly OpenKeyLimit _limit = new(options.OpenKeysMax);
    private readonly HolderReader _holders = new(host);
    private readonly EndCauses _causes = new(host);

    /// <summary>Gets the receiver of the times since which other members may know more.</summary>
    public Action<long> Missed { get; init; } = static _ => { };

    /// <summary>Gets the token that ends a scan.</summary>
    public CancellationToken Stopping { get; init; }

    public void Record(IEnumerable<TimelineInput> inputs)
    {
        foreach (var input in inputs)
        {
            var replica = _replicas.GetValueOrDefault(input.Feed)
                ?? (_replicas[input.Feed] = new Replica(input.Feed, new LeaderRecorder(store, host, input.Feed.Partition)));
            try
            {
                Record(replica, input);
            }
            catch (Exception failure)
            {
                // What is known about the partition's keys may be wrong now. The other partitions continue.
                LogFailed(logger, Stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning, input.Feed.Partition, failure);
                EndKeys(replica, replica.Keys?.Writer.Time ?? input.Time);
                RetryLater(replica, input.Time);
            }
        }

        foreach (var replica in _changed)
        {
            replica.Keys?.Writer.EndBatch();
        }
    }

    /// <summary>Adds the open records to the store. Called before the store is read or saved.</summary>
    public void Publish()
    {
        foreach (var replica in _changed)
        {
            Publish(replica);
        }

        _changed.Clear();
    }

    /// <summary>Called about once a second.</summary>
    public void Tick(long now)
    {
        _holders.Tick();
        foreach (var replica in _incomplete.Where(replica => now >= replica.RetryAt).ToList())
        {
            replica.Feed.RequestReset();
            _incomplete.Remove(replica);
        }
    }

    /// <summary>Called when other members may know more since a time, and this one may apply writes late.</summary>
    public void OnMissed(long since, long now)
    {
        // A new member skips the writes from before it joined.
        if (since > 0)
        {
            store.ExpectBacklog(since, now);
        }

        Missed(since);
    }

    private void Record(Replica replica, TimelineInput input)
    {
        switch (input)
        {
            case AppliedInput write:
                _causes.Observe(write);
                replica.Keys?.Apply(write);
                _changed.Add(replica);
                break;
            case ResetInput reset:
                Reset(replica, reset);
                break;
            case LeaderLostInput:
                replica.Leaders.OnLost(input.Time);
                break;
            case LeaderFoundInput found when replica.Leaders.OnFound(found) is { } since:
                OnMissed(since, input.Time);
                break;
            case StoppedInput:
                Publish(replica);
                EndKeys(replica, input.Time);
                replica.Leaders.Abandon(input.Time);
                _replicas.Remove(input.Feed);
                _incomplete.Remove(replica);
                break;
            default:
                break;
        }
    }

    private void Reset(Replica replica, ResetInput reset)
    {
        Publish(replica);
        EndKeys(replica, Math.Max(reset.MissedSince, replica.Keys?.Writer.Time ?? 0));
        if (reset.View is { IsUnloaded: false, Ownership.Phase: PartitionPhase.Serving })
        {
            replica.Keys = new KeyRecorder(new RecordWriter(store, _limit), _holders, _causes);
            if (store.Coverage.Begin(replica.Feed.Partition, reset.Time) is var previous && previous < reset.Time)
            {
                OnMissed(previous, reset.Time);
            }

            replica.Keys.Scan(reset.View, reset.Time, Stopping);
            _changed.Add(replica);
        }
    }

    private void Publish(Replica replica)
    {
        if (replica.Keys?.Writer is { } writer)
        {
            writer.Publish();
            if (writer.RefusedAt is { } time)
            {
                RetryLater(replica, time);
            }
        }
    }

    private void EndKeys(Replica replica, long time)
    {
        (var keys, replica.Keys) = (replica.Keys, null);
        if (keys is not null)
        {
            store.Coverage.End(replica.Feed.Partition, time);
            keys.Writer.Abandon(time);
        }
    }

    private void RetryLater(Replica replica, long time)
    {
        replica.RetryAt = time + RecordWriter.RetryMilliseconds;
        _incomplete.Add(replica);
    }

    [LoggerMessage(EventId = 3900, Message = "could not record the timelines of partition {Partition}; they get a gap of about a minute")]
    private static partial void LogFailed(ILogger logger, LogLevel level, uint partition, Exception failure);

    private sealed class Replica(ReplicaFeed feed, LeaderRecorder leaders)
    {
        public ReplicaFeed Feed => feed;

        public LeaderRecorder Leaders => leaders;

        /// <summary>Gets or sets the recorder of its keys; null during a gap.</summary>
        public KeyRecorder? Keys { get; set; }

        public long RetryAt { get; set; }
    }
}
