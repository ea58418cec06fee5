using System.Collections.Concurrent;

namespace Coordination.Server.Keeping;

/// <summary>
/// Makes the duties of a keeper continue in its turns after each await. The steps wait here and not in the grain's scheduler, so the node
/// or the next activation continues a duty where a stopped or blocked grain has left it. Thread-safe.
/// </summary>
/// <param name="tryWake">Requests a turn. Returns false if there are no more turns.</param>
internal sealed class DutyContext(Func<bool> tryWake) : SynchronizationContext, IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<(SendOrPostCallback Callback, object? State)> _steps = new();

    public override void Post(SendOrPostCallback d, object? state)
    {
        _steps.Enqueue((d, state));
        Wake();
    }

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>
    /// Lets the waiting steps run: in a turn, or on the thread pool after the last turn. Leaves the calling thread first, because that can
    /// be a replica's loop, which must not call a silo.
    /// </summary>
    public void Wake() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    /// <summary>Runs the waiting steps, and then the code that starts further duties.</summary>
    public TimeSpan? RunTurn(Func<TimeSpan?> startDuties)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            RunSteps();
            return startDuties();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    public void Execute()
    {
        if (!_steps.IsEmpty && !tryWake())
        {
            RunSteps();
        }
    }

    /// <summary>Later steps wait for the next turn, so that the grain serves its calls in between.</summary>
    private void RunSteps()
    {
        for (var left = _steps.Count; left > 0 && _steps.TryDequeue(out var step); left--)
        {
            step.Callback(step.State);
        }
    }
}
