using Coordination.Partitioning.Routing;
using Google.Protobuf;

namespace Coordination.Api.Requests.Checks;

/// <summary>
/// A set of keys, stored as ranges that do not overlap. Adding and lookups take logarithmic time for any input. Operations on two sets
/// visit only the smaller one, so deep nesting does not multiply the work for a transaction.
/// </summary>
internal sealed class KeyIntervals
{
    /// <summary>Overlapping intervals count as equal, so a lookup finds one of them.</summary>
    private static readonly Comparer<Interval> Order =
        Comparer<Interval>.Create(static (left, right) => left.IsBefore(right) ? -1 : right.IsBefore(left) ? 1 : 0);

    private SortedSet<Interval> _intervals = new(Order);

    /// <summary>Adds the keys from one up to but not including another, which is taken literally; empty for the one key alone.</summary>
    public void Add(ByteString key, ByteString rangeEnd)
    {
        if (rangeEnd.IsEmpty || Compare(key, rangeEnd) < 0)
        {
            Add(new Interval(key, rangeEnd));
        }
    }

    /// <summary>Adds all keys of another set, which must not be used afterwards.</summary>
    public void TakeAll(KeyIntervals others)
    {
        (var smaller, _intervals) = SortBySize(others);
        while (smaller.Min is { } interval)
        {
            smaller.Remove(interval);
            Add(interval);
        }
    }

    public bool Contains(ByteString key) => _intervals.Count > 0 && _intervals.Contains(new Interval(key, ByteString.Empty));

    public bool Overlaps(KeyIntervals others) => SortBySize(others) is ({ Count: > 0 } smaller, var larger) && smaller.Any(larger.Contains);

    private static int Compare(ByteString left, ByteString right) => ByteStringComparer.Instance.Compare(left, right);

    private (SortedSet<Interval> Smaller, SortedSet<Interval> Larger) SortBySize(KeyIntervals others) =>
        _intervals.Count < others._intervals.Count ? (_intervals, others._intervals) : (others._intervals, _intervals);

    private void Add(Interval added)
    {
        while (!_intervals.Add(added) && _intervals.TryGetValue(added, out var found))
        {
            _intervals.Remove(found);
            added = new Interval(
                Compare(added.Start, found.Start) <= 0 ? added.Start : found.Start,
                Compare(added.End, found.End) >= 0 ? added.End : found.End);
        }
    }

    /// <summary>A range, or a single key if the end is empty.</summary>
    private sealed record Interval(ByteString Start, ByteString End)
    {
        public bool IsBefore(Interval other) => End.IsEmpty ? Compare(Start, other.Start) < 0 : Compare(End, other.Start) <= 0;
    }
}
