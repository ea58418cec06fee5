using Coordination.Formats;
using Coordination.Rollouts;

namespace Coordination.Proxy;

/// <summary>
/// Counts the requests of this proxy in one step of a rollout. The time of the step begins with the first request to the new version. It is
/// monotonic time, so the clocks of the proxies need not agree. Any thread.
/// </summary>
internal sealed class StepCounter(Rollout rollout, TimeProvider time)
{
    /// <summary>The wait after which a cancelled request is an error. It can be short, because both versions are judged alike.</summary>
    private static readonly TimeSpan AbandonedMin = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Tally _old = new();
    private readonly Tally _new = new();
    private (long Timestamp, double Seconds)? _origin;

    /// <summary>Gets or sets the last counts that were stored; null for none. Used only by the driver.</summary>
    public StepCounts? Reported { get; set; }

    private double SecondsLocked => _origin is var (timestamp, seconds) ? seconds + time.GetElapsedTime(timestamp).TotalSeconds : 0;

    public bool IsFor(Rollout other) => (other.Id, other.Step) == (rollout.Id, rollout.Step);

    public void Count(string? version, CallOutcome result, TimeSpan elapsed)
    {
        if ((version == rollout.To ? _new : version == rollout.From ? _old : null) is not { } tally)
        {
            return;
        }

        var isError = result.IsFailure() || (result == CallOutcome.Abandoned && elapsed >= AbandonedMin);
        var bucket = VersionCounts.BucketOf(elapsed.TotalMilliseconds);
        lock (_lock)
        {
            _origin ??= tally == _new ? (time.GetTimestamp(), 0) : null;
            tally.Requests++;
            tally.ClientErrors += isError || result == CallOutcome.Success ? 0 : 1;
            if (isError)
            {
                tally.Errors++;
            }
            else if (rollout.Step > 0 || SecondsLocked >= rollout.Settings.StepSeconds * RolloutJudge.WarmUp)
            {
                tally.Durations[bucket]++;
            }
        }
    }

    /// <summary>Advances the time of the step to that of another proxy, which has started earlier.</summary>
    public void CatchUp(double seconds)
    {
        lock (_lock)
        {
            _origin = seconds > SecondsLocked ? (time.GetTimestamp(), seconds) : _origin;
        }
    }

    public StepCounts Read()
    {
        lock (_lock)
        {
            return new StepCounts(Math.Round(SecondsLocked, 3, MidpointRounding.ToZero), _old.Read(), _new.Read());
        }
    }

    private sealed class Tally
    {
        public long Requests { get; set; }

        public long Errors { get; set; }

        public long ClientErrors { get; set; }

        public long[] Durations { get; } = new long[VersionCounts.Buckets];

        public VersionCounts Read() => new(Requests, Errors, Durations[..(Durations.AsSpan().LastIndexOfAnyExcept(0) + 1)], ClientErrors);
    }
}
