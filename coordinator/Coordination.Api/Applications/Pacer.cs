namespace Coordination.Api.Applications;

/// <summary>
/// Spreads work over time. .NET's token bucket does not fit: it rejects work that is larger than its burst. Thread-safe.
/// </summary>
/// <param name="burst">The unused time that later work can use. It also covers late timers.</param>
/// <param name="waitMax">The longest delay. It limits the memory of the waiting work.</param>
/// <param name="time">The clock.</param>
internal sealed class Pacer(TimeSpan burst, TimeSpan waitMax, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _freeAt;

    /// <summary>Reserves time for work, and returns its delay. Returns null and reserves nothing if the delay would be too long.</summary>
    public TimeSpan? TryReserve(TimeSpan duration)
    {
        lock (_lock)
        {
            var now = time.GetElapsedTime(_began);
            var turn = _freeAt > now ? _freeAt : now;
            var wait = turn - now - burst;
            if (wait > waitMax)
            {
                return null;
            }

            _freeAt = turn + duration;
            return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
        }
    }
}
