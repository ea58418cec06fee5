using Coordination.Replication.Leases;
using Coordination.Replication.Observing;
using Coordination.Replication.Planning;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// Passes the writes of a replica that concern timelines to the inbox, with their time. It runs on the replica's loop, so it only filters.
/// If a write does not fit or anything fails, it drops the writes up to the next view, from which the recorder starts again.
/// </summary>
internal sealed class ReplicaFeed(uint partition, TimelineInbox inbox, TimeProvider time) : IReplicaObserver
{
    /// <summary>The memory of an input or an event, without keys and values.</summary>
    private const int ObjectBytes = 200;

    private volatile bool _wantsReset;

    /// <summary>The time of the first dropped write; 0 if it is unknown, and null if none was dropped.</summary>
    private long? _missedSince;

    public uint Partition => partition;

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Asks for a reset with the next view. Any thread.</summary>
    public void RequestReset() => _wantsReset = true;

    /// <inheritdoc/>
    public void OnApplied(Command command, long sizeBytes, long revision, KeyEvent[] events)
    {
        try
        {
            if (_missedSince is null && IsWanted(command, events) && new AppliedInput(this, Now, command, revision, events) is var input
                && !inbox.TryAdd(input, sizeBytes + Measure(events)))
            {
                _missedSince = input.Time;
            }
        }
        catch (Exception)
        {
            // Apply must continue. The timeline shows a gap.
            _missedSince = 0;
        }
    }

    /// <inheritdoc/>
    public void OnLoaded(StoreView view)
    {
        _missedSince = 0;
        OnCommitted(view, isComplete: false);
    }

    /// <inheritdoc/>
    public void OnCommitted(StoreView view, bool isComplete)
    {
        if (!isComplete || _missedSince is not null || _wantsReset)
        {
            _wantsReset = false;
            _missedSince = TryRun(view, static (feed, view) => feed.Reset(view, feed.Now)) ? null : 0;
        }
    }

    /// <inheritdoc/>
    public void OnLeaderLost() => TryRun(0, static (feed, _) => feed.Offer(new LeaderLostInput(feed, feed.Now)));

    /// <inheritdoc/>
    public void OnLeaderFound(ulong term, ulong leader, LeaderEnd previous, Reason? cause) => TryRun(
        (term, leader, previous, cause),
        static (feed, found) => feed.Offer(new LeaderFoundInput(feed, feed.Now, found.term, found.leader, found.previous, found.cause)));

    /// <inheritdoc/>
    public void OnStopped() => TryRun(0, static (feed, _) => feed.Add(new StoppedInput(feed, feed.Now)));

    private static bool IsWanted(Command command, KeyEvent[] events)
    {
        foreach (var change in events)
        {
            if (RecordedKeys.Contains(change.Current.Key, change.Current.Lease)
                || (change.Before.State.Lease is not 0 and var lease && RecordedKeys.Contains(change.Current.Key, lease)))
            {
                return true;
            }
        }

        // The keys of a lease can be in another partition.
        return command is LeaseRevokeCommand || !LeaseEndMarks.FindNote(command).IsEmpty;
    }

    private static long Measure(KeyEvent[] events)
    {
        var bytes = (long)ObjectBytes;
        foreach (var change in events)
        {
            bytes += ObjectBytes + change.Current.Key.Length + change.Current.Value.Length;
        }

        return bytes;
    }

    private void Reset(StoreView view, long now) => inbox.Add(new ResetInput(this, now, view, _missedSince ?? now));

    private void Add(TimelineInput input) => inbox.Add(input);

    private void Offer(TimelineInput input) => inbox.TryAdd(input, ObjectBytes);

    private bool TryRun<T>(T argument, Action<ReplicaFeed, T> step)
    {
        try
        {
            step(this, argument);
            return true;
        }
        catch (Exception)
        {
            // The replica must continue. The timeline lacks this input.
            return false;
        }
    }
}
