using System.Threading.Tasks.Sources;

namespace Coordination.Replication;

/// <summary>
/// Wakes an asynchronous loop in the way that replicas are woken: under a light load, on the thread that has delivered the input. Its
/// proposals complete in the same way. That can be a thread of the log or of a peer, so the loop must not block, or run an application's
/// code. One loop waits, and any thread sets.
/// </summary>
public sealed class LoopSignal : IValueTaskSource, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<bool> _wait;
    private LoopState _state;

    private enum LoopState
    {
        Running,
        Waiting,
        Signaled,
    }

    /// <summary>Gets a value that indicates whether this thread runs such a loop.</summary>
    [field: ThreadStatic]
    internal static bool IsInLoop { get; private set; }

    /// <summary>Ends the current wait, or else the next one.</summary>
    /// <param name="canRunHere">Whether the loop can run before this method returns. The caller must not hold a lock.</param>
    public void Set(bool canRunHere = false)
    {
        if (Interlocked.Exchange(ref _state, LoopState.Signaled) == LoopState.Waiting)
        {
            Schedule(canRunHere);
        }
    }

    /// <summary>Waits for the signal. It never completes immediately, so a busy loop cannot keep a thread.</summary>
    public ValueTask WaitAsync()
    {
        _wait.Reset();
        return new ValueTask(this, _wait.Version);
    }

    void IThreadPoolWorkItem.Execute() => ThreadPoolScheduler.RunAsInput(static signal => signal.Resume(), this);

    void IValueTaskSource.GetResult(short token) => _wait.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _wait.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _wait.OnCompleted(continuation, state, token, flags);
        if (Interlocked.CompareExchange(ref _state, LoopState.Waiting, LoopState.Running) == LoopState.Signaled)
        {
            Schedule(canRunHere: false);
        }
    }

    private void Schedule(bool canRunHere)
    {
        try
        {
            ThreadPoolScheduler.Instance.Schedule(this, canRunHere);
        }
        catch (OutOfMemoryException)
        {
            // The next input schedules the loop.
            Interlocked.Exchange(ref _state, LoopState.Waiting);
        }
    }

    private void Resume()
    {
        Interlocked.Exchange(ref _state, LoopState.Running);
        IsInLoop = true;
        _wait.SetResult(true);
        IsInLoop = false;
    }
}
