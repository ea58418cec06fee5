namespace Coordination.Client;

/// <summary>A ticket whose owner awaits its outcomes. An outcome that ends the ticket completes all tasks. Thread-safe.</summary>
internal sealed class StreamedLock(LockEntry entry) : LockTicket(new() { Acquire = entry.ToProtocol() })
{
    private readonly TaskCompletionSource<LockOutcome> _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<LockOutcome> _waited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<LockOutcome> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Its continuations run in a loss notice, so that they reach the application while its thread pool is blocked.</summary>
    private readonly TaskCompletionSource<LockOutcome> _dropped = new();

    /// <summary>Gets the first outcome. After it, the token and <see cref="LockTicket.MayArriveLate"/> do not change.</summary>
    public Task<LockOutcome> Entered => _entered.Task;

    /// <summary>Gets the first outcome that is not <see cref="LockOutcome.Queued"/>.</summary>
    public Task<LockOutcome> Waited => _waited.Task;

    /// <summary>Gets the outcome that ends the ticket. A ticket that was forgotten has none.</summary>
    public Task<LockOutcome> Ended => _ended.Task;

    /// <summary>Gets the outcome that ends the ticket against its owner's will. A ticket that was released has none.</summary>
    public Task<LockOutcome> Dropped => _dropped.Task;

    public override void Report(LockOutcome outcome)
    {
        if (outcome is not (LockOutcome.Queued or LockOutcome.Granted or LockOutcome.Delayed))
        {
            _ended.TrySetResult(outcome);
        }

        if (outcome != LockOutcome.Queued)
        {
            _waited.TrySetResult(outcome);
        }

        _entered.TrySetResult(outcome);
        if (outcome is LockOutcome.Lost or LockOutcome.Unconfirmed or LockOutcome.Refused)
        {
            Drop(outcome);
        }
    }

    private void Drop(LockOutcome outcome) => LossNotices.Post(() => _dropped.TrySetResult(outcome));
}
