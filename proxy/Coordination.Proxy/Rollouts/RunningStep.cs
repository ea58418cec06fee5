using Coordination.Formats;
using Coordination.Rollouts;

namespace Coordination.Proxy;

/// <summary>
/// One step of a rollout in this proxy: its time, and the outcomes of both versions. The time begins with the first request to the new
/// version. It is monotonic, so the clocks of the proxies need not agree. Any thread.
/// </summary>
internal sealed class RunningStep(Rollout rollout, TimeProvider time)
{
    /// <summary>The wait after which a cancelled request is an error. It can be short, because both versions are judged alike.</summary>
    private static readonly TimeSpan AbandonedMin = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly OutcomeWindow _old = new(slicesMax: 1, VersionCounts.Buckets);
    private readonly OutcomeWindow _new = new(slicesMax: 1, VersionCounts.Buckets);
    private (long Timestamp, double Seconds)? _origin;

    /// <summary>Gets or sets the last counts that were stored; null for none. Used only by the driver.</summary>
    public StepCounts? Reported { get; set; }

    private double SecondsLocked => _origin is var (timestamp, seconds) ? seconds + time.GetElapsedTime(timestamp).TotalSeconds : 0;

    public bool IsFor(Rollout other) => (other.Id, other.Step) == (rollout.Id, rollout.Step);

    public void Count(string? version, CallOutcome result, TimeSpan elapsed)
    {
        if ((version == rollout.To ? _new : version == rollout.From ? _old : null) is not { } window)
        {
            return;
        }

        var outcome = result == CallOutcome.Abandoned && elapsed >= AbandonedMin ? CallOutcome.Hung : result;
        lock (_lock)
        {
            _origin ??= window == _new ? (time.GetTimestamp(), 0) : null;
            var isWarm = rollout.Step > 0 || SecondsLocked >= rollout.Settings.StepSeconds * RolloutJudge.WarmUp;
            window.Count(outcome, isWarm && !outcome.IsFailure() ? VersionCounts.BucketOf(elapsed.TotalMilliseconds) : null);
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
            return new StepCounts(Math.Round(SecondsLocked, 3, MidpointRounding.ToZero), ToStored(_old.Current), ToStored(_new.Current));
        }
    }

    private static VersionCounts ToStored(OutcomeCounts counts) => new(counts.Requests, counts.Errors, counts.Durations, counts.Others);
}
