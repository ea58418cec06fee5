using System.Diagnostics;
using Coordination.Replication;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>
/// Estimates the size of one application's keys in one replica: the last full scan, plus the bytes written since. Overwrites and deletions
/// make the estimate too high, so scan again before refusing a write. Thread-safe.
/// </summary>
internal sealed class StoredBytesMeter(PartitionReplica replica, ApplicationAccounts accounts, string name)
{
    /// <summary>The ratio of the pause between scans to the duration of a scan. It limits the CPU cost of many refusals.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile Measurement? _last;
    private Task _running = Task.CompletedTask;
    private Task? _next;

    /// <summary>Returns an upper bound of the size; null after a compaction, a snapshot, or a change of users or roles.</summary>
    /// <param name="application">The application as it is now.</param>
    /// <param name="withShared">Whether to include the keys that another application may write, too.</param>
    /// <param name="isFresh">True right after <see cref="MeasureAsync"/>, which guarantees a non-null result.</param>
    public long? Estimate(StoredApplication application, bool withShared, bool isFresh)
    {
        // A join of partitions brings keys, and compacts. A snapshot brings a new ledger.
        var writes = replica.Writes;
        return _last is { } last
            && (isFresh || (last.Application == application && last.Writes == writes && last.Compacted == replica.View.CompactRevision))
            ? last.All - (withShared ? 0 : last.Shared) + last.Writes.CountAll(name) - last.Written
            : null;
    }

    /// <summary>Waits for a measurement that begins after the call. Callers share it.</summary>
    /// <param name="catchUp">Waits until the replica has all acknowledged writes.</param>
    public Task MeasureAsync(Func<Task> catchUp)
    {
        lock (_lock)
        {
            var before = _running;
            return _next ??= _running = Task.Run(() => MeasureAfterAsync(before, catchUp));
        }
    }

    private async Task MeasureAfterAsync(Task before, Func<Task> catchUp)
    {
        try
        {
            // The system's clock, because tests can stop the injected one.
            await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_last is { } last && last.Pause - Stopwatch.GetElapsedTime(last.Ended) is { Ticks: > 0 } wait)
            {
                await Task.Delay(wait).ConfigureAwait(false);
            }
        }
        finally
        {
            lock (_lock)
            {
                _next = null;
            }
        }

        await catchUp().ConfigureAwait(false);
        var (began, writes) = (Stopwatch.GetTimestamp(), replica.Writes);
        var (written, view) = (writes.CountAll(name), replica.View);
        var application = accounts.Applications.GetValueOrDefault(name);
        var (all, shared) = application?.Measure(view) ?? default;
        var pause = TimeSpan.FromTicks(Math.Clamp(Stopwatch.GetElapsedTime(began).Ticks * PauseFactor, PauseMin.Ticks, PauseMax.Ticks));
        _last = new Measurement(application, all, shared, writes, written, view.CompactRevision, Stopwatch.GetTimestamp(), pause);
    }

    private sealed record Measurement(
        StoredApplication? Application, long All, long Shared, WriteLedger Writes, long Written, long Compacted, long Ended,
        TimeSpan Pause);
}
