using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Coordination.Proxy;

/// <summary>
/// Counts requests by key, with the generic cell rate algorithm (ITU-T I.371): for each key it stores only when the next request would be
/// due at a constant rate. Keys whose due time has passed are removed. To limit memory, there are at most <see cref="KeysMax"/> keys;
/// further ones share one counter. Any thread.
/// </summary>
internal sealed class RateTable(RateRule rule, TimeProvider time)
{
    public const int KeysMax = 100_000;

    /// <summary>Longer keys are replaced by a hash. The hash is longer than this, so it cannot equal another key.</summary>
    private const int KeyLengthMax = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _dues = new(StringComparer.Ordinal);
    private readonly long _interval = Math.Max(1, (long)(time.TimestampFrequency / rule.PerSecond));
    private long _sharedDue = time.GetTimestamp();
    private long _sweptAt = time.GetTimestamp();

    public RateRule Rule => rule;

    /// <summary>Gets the number of stored keys.</summary>
    public int Keys
    {
        get
        {
            lock (_lock)
            {
                return _dues.Count;
            }
        }
    }

    /// <summary>Counts a request. Returns null if it is allowed, otherwise the time to wait.</summary>
    /// <param name="key">The key; null for requests without one.</param>
    public TimeSpan? Take(string? key) => Check(key, counts: true);

    /// <summary>Returns what <see cref="Take"/> would return, without counting a request.</summary>
    public TimeSpan? Peek(string? key) => Check(key, counts: false);

    private TimeSpan? Check(string? key, bool counts)
    {
        key = key?.Length > KeyLengthMax ? $"#{Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(key.AsSpan())))}" : key;
        lock (_lock)
        {
            var now = time.GetTimestamp();
            var known = 0L;
            var isKept = key is not null && (_dues.TryGetValue(key, out known) || HasRoomLocked(now));
            var due = Math.Max(isKept ? known : _sharedDue, now);
            if (due - now > _interval * (rule.Burst - 1L))
            {
                return time.GetElapsedTime(now, due - (_interval * (rule.Burst - 1L)));
            }

            if (counts && isKept)
            {
                _dues[key!] = due + _interval;
            }
            else if (counts)
            {
                _sharedDue = due + _interval;
            }

            return null;
        }
    }

    /// <summary>Returns whether another key can be stored. Removes expired keys, at most once a second.</summary>
    private bool HasRoomLocked(long now)
    {
        if (_dues.Count >= KeysMax && now - _sweptAt >= time.TimestampFrequency)
        {
            _sweptAt = now;
            foreach (var (key, due) in _dues)
            {
                if (due <= now)
                {
                    _dues.Remove(key);
                }
            }
        }

        return _dues.Count < KeysMax;
    }
}
