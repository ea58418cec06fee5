using System.Diagnostics;

namespace Coordination.Recipes;

/// <summary>
/// The spans and metrics of one wait for a lock, and of the hold that follows it. The default value records nothing. Each method is called
/// at most once.
/// </summary>
internal readonly struct LockTelemetry
{
    private static readonly NameGroups Groups = new(hidesIds: true);

    private readonly LeaseLock? _owner;
    private readonly long _began;
    private readonly Activity? _wait;

    private LockTelemetry(LeaseLock owner, Activity? wait) => (_owner, _began, _wait) = (owner, owner.Time.GetTimestamp(), wait);

    /// <summary>Starts a wait, whose span is the parent of the caller's requests. Campaigns can last for months, and have none.</summary>
    public static LockTelemetry BeginWait(LeaseLock owner) => owner.IsElection
        ? default
        : new(owner, RecipeTelemetry.Activities.HasListeners() ? StartSpan("wait", owner.Name, parent: default, start: default) : null);

    /// <summary>Returns the attribute of a lock's metrics.</summary>
    public static string GroupOf(Key name) => Groups.Classify(name.ToString());

    /// <summary>Ends the wait with the lock, or with null after a timeout.</summary>
    public void EndWait(LockHandle? handle)
    {
        if (handle is null)
        {
            FailWait("timeout");
        }
        else if (_owner is not null)
        {
            RecipeTelemetry.LockAcquired(_owner.Name, _owner.Time.GetElapsedTime(_began));
            EndSpan(_wait, "acquired", handle.FencingToken.Value);
        }
    }

    /// <summary>Ends the wait with an exception.</summary>
    public void FailWait(Exception failure)
    {
        if (failure is not OperationCanceledException)
        {
            _wait?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag("error.type", failure.GetType().FullName);
        }

        FailWait(failure is OperationCanceledException ? "cancelled" : "failed");
    }

    /// <summary>
    /// Records the hold. Its span is created only now, because the acquisition cannot make it the current one of the holder's work.
    /// </summary>
    public void EndHold(TimeSpan held, KeyOwnership ownership, bool isOverdue)
    {
        if (_owner is null)
        {
            return;
        }

        var isLost = ownership.IsLost;
        RecipeTelemetry.LockReleased(_owner.Name, held, isLost);
        if (_wait is not null)
        {
            var hold = StartSpan("hold", _owner.Name, (_wait.Parent ?? _wait).Context, _wait.StartTimeUtc + _wait.Duration);
            hold?.SetStatus(isLost || isOverdue ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
            EndSpan(hold, isOverdue ? "overdue" : isLost ? "lost" : "released", ownership.Holder.Revision);
        }
    }

    private static Activity? StartSpan(string verb, Key name, ActivityContext parent, DateTimeOffset start) =>
        RecipeTelemetry.Activities.StartActivity(
            $"{verb} {GroupOf(name)}", ActivityKind.Internal, parent, [new("coordination.lock.name", name.ToString())], startTime: start);

    private static void EndSpan(Activity? span, string outcome, long? token) =>
        span?.SetTag("coordination.outcome", outcome).SetTag("coordination.lock.token", token).Stop();

    private void FailWait(string outcome)
    {
        if (_owner is not null)
        {
            RecipeTelemetry.LockWaitFailed(_owner.Name, _owner.Time.GetElapsedTime(_began), outcome);
            EndSpan(_wait, outcome, token: null);
        }
    }
}
