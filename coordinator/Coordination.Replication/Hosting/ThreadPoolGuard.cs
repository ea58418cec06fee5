using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Adds threads to the pool when its threads are blocked, by a library or by the application that hosts the node. Passes of replicas,
/// messages of peers and requests all need the pool, and .NET adds only one or two threads a second, which is too slow for an election
/// timeout. Only the thread of a <see cref="Ticker"/> uses an instance; the guards of a process share the pool's minimum.
/// </summary>
internal sealed partial class ThreadPoolGuard(ILogger logger) : IThreadPoolWorkItem
{
    /// <summary>The number of threads beyond which only .NET adds more.</summary>
    public const int ThreadsMax = 512;

    private const int AddedMin = 8;
    private const int SamplesMax = 5;

    /// <summary>A pool whose threads complete more items in a sample has much work, and is not blocked.</summary>
    private const int ItemsPerThreadMin = 2;

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(20);

    /// <summary>The time after which the pool gets its own minimum back.</summary>
    private static readonly TimeSpan RaisedMax = TimeSpan.FromMinutes(1);

    private static readonly Lock Gate = new();
    private static (int Before, int Raised, long At)? _minimum;

    private readonly object _probeGate = new();
    private bool _isProbeQueued;

    /// <summary>Checks the pool after a tick. Takes up to 100 ms while the pool is blocked.</summary>
    /// <param name="hadBacklog">Whether items waited for a thread before the tick. An idle node needs no probe.</param>
    public void Check(bool hadBacklog)
    {
        Restore(RaisedMax);
        if (!hadBacklog)
        {
            return;
        }

        QueueProbe();
        for (var sample = 0; sample < SamplesMax; sample++)
        {
            var completed = ThreadPool.CompletedWorkItemCount;
            if (WaitForProbe() || ThreadPool.CompletedWorkItemCount - completed >= ItemsPerThreadMin * ThreadPool.ThreadCount)
            {
                return;
            }

            // More threads do not help if the processors are the limit, and would only run more large requests at the same time.
            if (PoolThreads.CountRunnable() >= Environment.ProcessorCount)
            {
                return;
            }

            // The first sample can be a pause of the garbage collector.
            if (sample > 0 && Raise() is { } raised)
            {
                LogBlocked(logger, raised);
            }
        }
    }

    /// <summary>Gives the pool its own minimum back.</summary>
    public static void Restore() => Restore(TimeSpan.Zero);

    void IThreadPoolWorkItem.Execute()
    {
        lock (_probeGate)
        {
            _isProbeQueued = false;
            Monitor.Pulse(_probeGate);
        }
    }

    /// <summary>Raises the minimum, up to which the pool starts threads without a delay. Returns it; null if it is unchanged.</summary>
    private static int? Raise()
    {
        lock (Gate)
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
    }

    private static void Restore(TimeSpan after)
    {
        lock (Gate)
        {
            if (_minimum is { } last && Stopwatch.GetElapsedTime(last.At) >= after)
            {
                _minimum = null;

                // The application may have set another minimum in the meantime.
                ThreadPool.GetMinThreads(out var current, out var ports);
                if (current == last.Raised)
                {
                    ThreadPool.SetMinThreads(last.Before, ports);
                }
            }
        }
    }

    private void QueueProbe()
    {
        lock (_probeGate)
        {
            if (!_isProbeQueued)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                _isProbeQueued = true;
            }
        }
    }

    /// <summary>Returns whether the probe has run within a sample.</summary>
    private bool WaitForProbe()
    {
        lock (_probeGate)
        {
            return !_isProbeQueued || Monitor.Wait(_probeGate, Sample);
        }
    }

    [LoggerMessage(2040, LogLevel.Information, "the threads of the pool are blocked; raised their minimum to {Threads} for a minute")]
    private static partial void LogBlocked(ILogger logger, int threads);
}
