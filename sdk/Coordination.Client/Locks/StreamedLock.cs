namespace Coordination.Client;

/// <summary>A ticket whose owner awaits its outcomes. An outcome that ends the ticket completes all tasks. Thread-safe.</summary>
internal sealed class StreamedLock(LockEntry entry) : LockTicket(new() { Acquire = entry.ToProtocol() })
{
    private readonly TaskCompletionSource<LockOutcome> _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<LockOutcome> _waited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<LockOutcome> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets the first outcome. After it, the token and <see cref="LockTicket.MayArriveLate"/> do not change.</summary>
    public Task<LockOutcome> Entered => _entered.Task;

    /// <summary>Gets the first outcome that is not <see cref="LockOutcome.Queued"/>.</summary>
    public Task<LockOutcome> Waited => _waited.Task;

    /// <summary>Gets the outcome that ends the ticket. A ticket that was forgotten has none.</summary>
    public Task<LockOutcome> Ended => _ended.Task;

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
    }
}
