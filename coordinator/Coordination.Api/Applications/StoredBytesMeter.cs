using System.Diagnostics;
using Coordination.Partitioning.Maps;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>
/// Estimates the size of one application's keys on this member: the last full scan, plus the bytes written since. Overwrites and deletions
/// make the estimate too high, so scan again before refusing a write. Thread-safe.
/// </summary>
internal sealed class StoredBytesMeter(ApplicationReplicas replicas, ApplicationAccounts accounts, string name)
{
    /// <summary>The ratio of the pause between scans to the duration of a scan. It limits the CPU cost of many refusals.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private volatile Measurement? _last;
    private Task _running = Task.CompletedTask;
    private Task? _next;

    /// <summary>Returns an upper bound of the size; null after a compaction, a snapshot, or a change of roles or partitions.</summary>
    /// <param name="application">The application as it is now.</param>
    /// <param name="withShared">Whether to include the keys that another application may write, too.</param>
    /// <param name="isFresh">True right after <see cref="MeasureAsync"/>, which guarantees a non-null result.</param>
    public long? Estimate(StoredApplication application, bool withShared, bool isFresh)
    {
        // A join of partitions brings keys, and compacts. A snapshot brings a new ledger.
        return _last is { } last
            && (isFresh || (last.Application == application && ReferenceEquals(last.Map, replicas.Map)
                && last.Sources.SequenceEqual(SourcesOf(application))))
            ? last.All - (withShared ? 0 : last.Shared) + CountWritten(last.Sources) - last.Written
            : null;
    }

    /// <summary>Waits for a measurement that begins after the call. Callers share it.</summary>
    public Task MeasureAsync()
    {
        lock (_lock)
        {
            var before = _running;
            return _next ??= _running = Task.Run(() => MeasureAfterAsync(before));
        }
    }

    private async Task MeasureAfterAsync(Task before)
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

        var (began, map, application) = (Stopwatch.GetTimestamp(), replicas.Map, accounts.Applications.GetValueOrDefault(name));
        Source[] sources = application is null ? [] : [.. SourcesOf(application)];

        // The ledger counts a write before the view shows it. The scan misses such a write, so it must count as a later one.
        var written = sources.Sum(source => source.Writes.CountPublished(name));
        var (all, shared) = application is null ? default : replicas.Measure(application);
        var pause = TimeSpan.FromTicks(Math.Clamp(Stopwatch.GetElapsedTime(began).Ticks * PauseFactor, PauseMin.Ticks, PauseMax.Ticks));
        _last = new Measurement(application, map, sources, all, shared, written, Stopwatch.GetTimestamp(), pause);
    }

    private IEnumerable<Source> SourcesOf(StoredApplication application) =>
        replicas.Of(application).Select(static replica => new Source(replica.Writes, replica.View.CompactRevision));

    private long CountWritten(Source[] sources) => sources.Sum(source => source.Writes.CountAll(name));

    private readonly record struct Source(WriteLedger Writes, long Compacted);

    private sealed record Measurement(
        StoredApplication? Application, PartitionMap Map, Source[] Sources, long All, long Shared, long Written, long Ended,
        TimeSpan Pause);
}
