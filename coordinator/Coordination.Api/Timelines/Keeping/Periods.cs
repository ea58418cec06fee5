namespace Coordination.Api.Timelines.Keeping;

/// <summary>A set of periods of time, which do not overlap. Not thread-safe.</summary>
internal sealed class Periods
{
    private readonly List<(long Start, long End)> _periods = [];

    /// <summary>Gets the periods in ascending order.</summary>
    public IReadOnlyList<(long Start, long End)> All => _periods;

    /// <summary>Gets the same as a list of starts and ends.</summary>
    public IEnumerable<long> Times => _periods.SelectMany(static period => (long[])[period.Start, period.End]);

    public void Add(long start, long end)
    {
        if (end < start)
        {
            return;
        }

        foreach (var other in _periods.Where(other => other.Start <= end && other.End >= start).ToList())
        {
            (start, end) = (Math.Min(start, other.Start), Math.Max(end, other.End));
            _periods.Remove(other);
        }

        _periods.Insert(_periods.Count(other => other.Start < start), (start, end));
    }

    /// <summary>Adds a list of starts and ends, as far as they are between two times.</summary>
    public void Add(IEnumerable<long> times, long from = 0, long to = long.MaxValue)
    {
        foreach (var period in times.Chunk(2))
        {
            Add(Math.Max(period[0], from), Math.Min(period[^1], to));
        }
    }

    /// <summary>Returns the periods between two times that are not in the set.</summary>
    public IEnumerable<(long Start, long End)> FindGaps(long from, long to) =>
        _periods.Select(static period => period.End).Prepend(long.MinValue)
            .Zip(_periods.Select(static period => period.Start).Append(long.MaxValue), static (start, end) => (Start: start, End: end))
            .Where(gap => gap.Start < to && gap.End > from).Select(gap => (Math.Max(gap.Start, from), Math.Min(gap.End, to)));

    /// <summary>Removes the periods that ended before a time.</summary>
    public void RemoveBefore(long time) => _periods.RemoveAll(period => period.End < time);

    /// <summary>Limits their number by removing the shortest ones.</summary>
    public void RemoveShortest(int countMax)
    {
        while (_periods.Count > countMax)
        {
            _periods.Remove(_periods.MinBy(static period => period.End - period.Start));
        }
    }

    /// <summary>Limits their number by joining the nearest ones.</summary>
    public void JoinNearest(int countMax)
    {
        while (_periods.Count > countMax)
        {
            var (earlier, later) = _periods.Zip(_periods.Skip(1)).MinBy(static pair => pair.Second.Start - pair.First.End);
            Add(earlier.End, later.Start);
        }
    }
}
