using System.Diagnostics;

namespace Coordination.Client;

/// <summary>
/// Measures the delay of the thread pool, and adds threads when its threads are blocked. .NET adds only one or two per second, which is
/// too slow for an election timeout. Used only by the thread of the <see cref="ThreadPoolWatchdog"/>.
/// </summary>
internal sealed class ThreadPoolGuard : IThreadPoolWorkItem
{
    private const int AddedMin = 8;
    private const int SamplesMax = 4;

    /// <summary>A pool whose threads complete more items in a sample has much work, and is not blocked.</summary>
    private const int ItemsPerThreadMin = 2;

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(20);

    /// <summary>The time after which the pool gets its own minimum back.</summary>
    private static readonly TimeSpan RaisedMax = TimeSpan.FromMinutes(1);

    private readonly object _probeGate = new();
    private long? _probeQueuedAt;
    private (int Before, int Raised, long At)? _minimum;

    /// <summary>Gets or sets the number of threads beyond which only .NET adds more. A server lowers it at its start.</summary>
    public static int ThreadsMax { get; set; } = 512;

    /// <summary>Returns how long a probe has been waiting for a thread; zero if it gets one within a sample.</summary>
    public TimeSpan MeasureDelay()
    {
        if (_minimum is { } last && Stopwatch.GetElapsedTime(last.At) >= RaisedMax)
        {
            Restore();
        }

        if (ThreadPool.PendingWorkItemCount == 0)
        {
            return TimeSpan.Zero;
        }

        var queuedAt = QueueProbe();
        return WaitForProbe() ? TimeSpan.Zero : Stopwatch.GetElapsedTime(queuedAt);
    }

    /// <summary>Adds threads until the probe has run, for up to 80 ms. Returns the new minimum; null if it is unchanged.</summary>
    public int? AddThreads()
    {
        int? raised = null;
        for (var sample = 0; sample < SamplesMax; sample++)
        {
            // More threads do not help if the processors are the limit, and would only run more large requests at the same time.
            // Threads that have waited for the garbage collector are not blocked either.
            var (completed, paused) = (ThreadPool.CompletedWorkItemCount, GC.GetTotalPauseDuration());
            if (WaitForProbe() || ThreadPool.CompletedWorkItemCount - completed >= ItemsPerThreadMin * ThreadPool.ThreadCount
                || PoolThreads.CountRunnable() >= Environment.ProcessorCount || GC.GetTotalPauseDuration() - paused >= Sample / 2)
            {
                break;
            }

            raised = Raise() ?? raised;
        }

        return raised;
    }

    /// <summary>Gives the pool its own minimum back, unless the application has set another one in the meantime.</summary>
    public void Restore()
    {
        ThreadPool.GetMinThreads(out var current, out var ports);
        if (_minimum is { } last && current == last.Raised)
        {
            ThreadPool.SetMinThreads(last.Before, ports);
        }

        _minimum = null;
    }

    void IThreadPoolWorkItem.Execute()
    {
        lock (_probeGate)
        {
            _probeQueuedAt = null;
            Monitor.Pulse(_probeGate);
        }
    }

    /// <summary>Raises the minimum, up to which the pool starts threads without a delay. Returns it; null if it is unchanged.</summary>
    private int? Raise()
    {
        var threads = ThreadPool.ThreadCount;
        var wanted = (int)Math.Min(ThreadsMax, threads + Math.Min(ThreadPool.PendingWorkItemCount, Math.Max(threads, AddedMin)));
        ThreadPool.GetMinThreads(out var current, out var ports);
        if (wanted <= current || !ThreadPool.SetMinThreads(wanted, ports))
        {
            return null;
        }

        _minimum = (_minimum is { } last && last.Raised == current ? last.Before : current, wanted, Stopwatch.GetTimestamp());
        return wanted;
    }

    private long QueueProbe()
    {
        lock (_probeGate)
        {
            if (_probeQueuedAt is null)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }

            return _probeQueuedAt ??= Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Returns whether the probe has run within a sample.</summary>
    private bool WaitForProbe()
    {
        lock (_probeGate)
        {
            return _probeQueuedAt is null || Monitor.Wait(_probeGate, Sample);
        }
    }
}
