namespace Coordination.Server.Metrics;

/// <summary>
/// Predicts when some space is used up, from how it shrank in the last day. It keeps the highest value of each hour, so that space which
/// compactions return does not count as used. Not thread-safe.
/// </summary>
internal sealed class SpaceTrend
{
    /// <summary>The number of complete hours that a prediction needs.</summary>
    public const int HoursMin = 4;

    private const int HoursMax = 25;

    private readonly List<long> _hours = [];
    private long _mostOfHour = long.MinValue;
    private int _minutes;

    /// <summary>Gets the time between two calls of <see cref="Add"/>.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromMinutes(1);

    /// <summary>Adds a measurement of the space that is left.</summary>
    public void Add(long leftBytes)
    {
        _mostOfHour = Math.Max(_mostOfHour, leftBytes);
        if (++_minutes < TimeSpan.MinutesPerHour)
        {
            return;
        }

        _hours.Add(_mostOfHour);
        (_mostOfHour, _minutes) = (long.MinValue, 0);
        if (_hours.Count > HoursMax)
        {
            _hours.RemoveAt(0);
        }
    }

    /// <summary>Returns the seconds until some space is used up; null if it does not shrink, or that is not known yet.</summary>
    public double? FindSecondsUntilFull(long leftBytes) => _hours.Count >= HoursMin && _hours[0] > _hours[^1]
        ? Math.Round((double)Math.Max(0, leftBytes) * (_hours.Count - 1) * TimeSpan.SecondsPerHour / (_hours[0] - _hours[^1]))
        : null;
}
