using Coordination.Partitioning.Requests;

namespace Coordination.Api.Applications;

/// <summary>
/// Spreads the large writes of one application on this member over time. All writes share one log, so a burst would delay the locks of
/// other applications. .NET's token bucket does not fit: it rejects a write that is larger than its burst. Thread-safe.
/// </summary>
internal sealed class BulkWrites(TimeProvider time)
{
    /// <summary>Writes with only smaller puts never wait.</summary>
    public const int BytesMin = 16 << 10;

    private const long BytesPerSecondMin = 2 << 20;

    /// <summary>The time in which an application may use up its budget <c>history</c>.</summary>
    private const int BudgetSeconds = 64;

    /// <summary>The unused time that later writes can use. It also covers late timers.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(50);

    /// <summary>Limits the memory of the waiting writes.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _freeAt;

    /// <summary>Delays a write to keep the rate limit. The delay depends only on the size of earlier writes.</summary>
    /// <param name="bytes">The size of the write.</param>
    /// <param name="historyBytes">The budget <c>history</c>.</param>
    /// <exception cref="RefusedException">The wait would be too long.</exception>
    public Task WaitAsync(long bytes, long historyBytes)
    {
        var duration = TimeSpan.FromSeconds((double)bytes / Math.Max(BytesPerSecondMin, historyBytes / BudgetSeconds));
        TimeSpan wait;
        lock (_lock)
        {
            var now = time.GetElapsedTime(_began);
            var turn = _freeAt > now ? _freeAt : now;
            wait = turn - now - Burst;
            _freeAt = wait <= WaitMax ? turn + duration : throw new RefusedException(Refusals.TooManyRequests);
        }

        return wait > TimeSpan.Zero ? Task.Delay(wait, time) : Task.CompletedTask;
    }
}
