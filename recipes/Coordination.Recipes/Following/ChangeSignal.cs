namespace Coordination.Recipes;

/// <summary>Wakes all waiters after a change. A waiter takes <see cref="Next"/> before it checks its condition. Thread-safe.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes at the next change.</summary>
    public Task Next => Volatile.Read(ref _next).Task;

    /// <summary>Completes <see cref="Next"/>. Waiters do not run on the calling thread, so the caller can hold a lock.</summary>
    public void Raise() => Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Waits until a condition holds. It is checked after each change.</summary>
    public async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        for (var next = Next; !condition(); next = Next)
        {
            await next.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
