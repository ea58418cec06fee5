namespace Coordination.Client;

/// <summary>
/// A ticket whose owner awaits its outcomes, one wait at a time. The ticks of the session end a wait whose time is up, so it needs no
/// timer. Thread-safe.
/// </summary>
/// <param name="entry">The acquisition.</param>
/// <param name="time">The clock of the waits.</param>
internal sealed class StreamedLock(in LockEntry entry, TimeProvider time) : LockTicket(new() { Acquire = entry.ToProtocol() })
{
    private LockOutcome? _entered;
    private LockOutcome? _waited;
    private LockOutcome? _ended;
    private volatile Wait? _wait;
    private IDropListener? _listener;

    /// <summary>Gets the outcome that has ended the ticket; null before that, and for a ticket that was forgotten.</summary>
    public LockOutcome? End
    {
        get
        {
            lock (Gate)
            {
                return _ended;
            }
        }
    }

    public override bool IsOverdue => _wait?.IsOverdue(time) == true;

    /// <summary>Gets an object that only this ticket has, which saves a lock for each acquisition.</summary>
    private object Gate => Operation;

    private bool IsDroppedLocked => _ended is LockOutcome.Lost or LockOutcome.Unconfirmed or LockOutcome.Refused;

    /// <summary>Waits for the outcome of a stage. An outcome that ends the ticket is also that of all later stages.</summary>
    /// <param name="stage">
    /// <see cref="LockStage.Entering"/> for the first outcome, after which the token and <see cref="LockTicket.MayArriveLate"/> do not
    /// change; <see cref="LockStage.Waiting"/> for the first that is not <see cref="LockOutcome.Queued"/>; otherwise the last.
    /// </param>
    /// <param name="timeout">The time after which the outcome is <see cref="LockOutcome.Late"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<LockOutcome> WaitAsync(LockStage stage, TimeSpan timeout, CancellationToken cancellationToken)
    {
        lock (Gate)
        {
            // As for a task, an outcome that is known takes precedence over a cancellation.
            return FindLocked(stage) is { } known
                ? Task.FromResult(known)
                : (_wait = new Wait(stage, time.GetTimestamp(), timeout, cancellationToken)).Task;
        }
    }

    /// <summary>Sets the listener for an end against the owner's will. Returns false if the ticket has already ended so.</summary>
    public bool TryListen(IDropListener listener)
    {
        lock (Gate)
        {
            _listener = IsDroppedLocked ? null : listener;
            return !IsDroppedLocked;
        }
    }

    public override void Report(LockOutcome outcome)
    {
        Wait? wait;
        LockOutcome? result;
        IDropListener? listener = null;
        lock (Gate)
        {
            if (outcome != LockOutcome.Late)
            {
                _entered ??= outcome;
                _waited ??= outcome == LockOutcome.Queued ? null : outcome;
                _ended ??= outcome is LockOutcome.Queued or LockOutcome.Granted or LockOutcome.Delayed ? null : outcome;
            }

            // The report of a timeout can arrive when the next wait has begun.
            wait = _wait;
            result = wait is null ? null : FindLocked(wait.Stage) ?? (outcome == LockOutcome.Late && IsOverdue ? outcome : null);
            _wait = result is null ? wait : null;
            if (IsDroppedLocked)
            {
                (listener, _listener) = (_listener, null);
            }
        }

        if (result is { } found)
        {
            wait!.End(found);
        }

        if (listener is not null)
        {
            LossNotices.Post(listener.OnDropped);
        }
    }

    private LockOutcome? FindLocked(LockStage stage) =>
        stage switch { LockStage.Entering => _entered, LockStage.Waiting => _waited, _ => _ended };

    private sealed class Wait : TaskCompletionSource<LockOutcome>
    {
        private readonly long _began;
        private readonly TimeSpan _timeout;
        private readonly CancellationTokenRegistration _cancellation;

        public Wait(LockStage stage, long began, TimeSpan timeout, CancellationToken cancellationToken)
            : base(TaskCreationOptions.RunContinuationsAsynchronously)
        {
            (Stage, _began, _timeout) = (stage, began, timeout);
            _cancellation = cancellationToken.UnsafeRegister(static (wait, token) => ((Wait)wait!).TrySetCanceled(token), this);
        }

        public LockStage Stage { get; }

        public bool IsOverdue(TimeProvider time) => _timeout != Timeout.InfiniteTimeSpan && time.GetElapsedTime(_began) >= _timeout;

        public void End(LockOutcome outcome)
        {
            _cancellation.Unregister();
            TrySetResult(outcome);
        }
    }
}
