using System.Diagnostics;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Calls an action at a fixed interval, on a thread of its own. A timer of .NET changes between threads several times for each call, which
/// took half of the processor time of a node at rest.
/// </summary>
internal sealed class Ticker : IAsyncDisposable
{
    private readonly TimeSpan _interval;
    private readonly Action _tick;
    private readonly object _gate = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isStopping;

    /// <summary>Starts the calls. The first one is after the interval.</summary>
    /// <param name="interval">The interval.</param>
    /// <param name="tick">The action.</param>
    public Ticker(TimeSpan interval, Action tick)
    {
        _interval = interval;
        _tick = tick;
        new Thread(Run) { IsBackground = true, Name = "ticker" }.Start();
    }

    /// <summary>Starts the calls on a clock. Only the system's clock needs the thread: any other one makes them with its timer.</summary>
    public static IAsyncDisposable Start(TimeProvider time, TimeSpan interval, Action tick) =>
        time == TimeProvider.System ? new Ticker(interval, tick) : time.CreateTimer(_ => tick(), null, interval, interval);

    /// <summary>Ends the calls, and waits for a running one.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.Pulse(_gate);
        }

        await _stopped.Task.ConfigureAwait(false);
    }

    private void Run()
    {
        var due = Stopwatch.GetTimestamp();
        var pause = _interval;
        while (!IsStoppingWithin(pause))
        {
            _tick();

            // Keep the rate if a call was late, but do not repeat the calls of a long pause.
            due += (long)(_interval.TotalSeconds * Stopwatch.Frequency);
            pause = _interval - Stopwatch.GetElapsedTime(due);
            if (pause < TimeSpan.Zero)
            {
                due = Stopwatch.GetTimestamp();
                pause = _interval;
            }
        }

        _stopped.SetResult();
    }

    private bool IsStoppingWithin(TimeSpan pause)
    {
        lock (_gate)
        {
            return _isStopping || Monitor.Wait(_gate, pause);
        }
    }
}
