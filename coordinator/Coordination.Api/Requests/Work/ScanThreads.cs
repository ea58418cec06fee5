using System.Diagnostics.CodeAnalysis;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// Keeps scans of many keys from filling the thread pool, which heartbeats and renewals need. Short scans may use a quarter of the cores
/// there. All others wait for a separate thread. Thread-safe.
/// </summary>
/// <param name="cores">The number of cores.</param>
/// <param name="timeout">How long a scan waits for a thread.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls can outlive the node.")]
internal sealed class ScanThreads(int cores, TimeSpan timeout, TimeProvider time)
{
    private const int CoresPerPoolScan = 4;

    private readonly SemaphoreSlim _threads = new(Math.Max(1, cores / 2));
    private readonly long _burst = time.TimestampFrequency / 10;
    private readonly Lock _lock = new();

    /// <summary>The timestamp until which scans have used their share of the pool. It is at most a second ahead.</summary>
    private long _usedUntil = time.GetTimestamp();

    public long Now => time.GetTimestamp();

    /// <summary>Returns whether scans have used up their share of the pool.</summary>
    public bool IsPoolBusy(long now) => Volatile.Read(ref _usedUntil) > now + _burst;

    /// <summary>Counts a scan that has just ended on the pool.</summary>
    public void OnPoolScan(long began) => Count(began, Now - began);

    /// <summary>Counts work on the result of a scan that is about to run on the pool.</summary>
    public void OnPoolWork(TimeSpan estimate) => Count(Now, (long)(estimate.TotalSeconds * time.TimestampFrequency));

    /// <summary>Runs a scan on a separate thread. The next scan starts through the pool, so results cannot pile up there.</summary>
    /// <exception cref="RefusedException">The wait has timed out.</exception>
    public async Task<T> RunAsync<T>(Func<T> scan)
    {
        if (!await _threads.WaitAsync(timeout).ConfigureAwait(false))
        {
            throw new RefusedException(Refusals.Overloaded("too many long reads are waiting"));
        }

        try
        {
            return await Task.Factory.StartNew(
                scan, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default).ConfigureAwait(false);
        }
        finally
        {
            _threads.Release();
        }
    }

    private void Count(long began, long duration)
    {
        var latest = Now + time.TimestampFrequency;
        lock (_lock)
        {
            Volatile.Write(ref _usedUntil, Math.Min(Math.Max(_usedUntil, began) + (duration * CoresPerPoolScan / cores), latest));
        }
    }
}
