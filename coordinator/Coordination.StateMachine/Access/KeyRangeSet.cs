using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Access;

/// <summary>
/// An immutable set of keys, made of ranges. Ranges that overlap or touch are merged, so that a range can span several of them.
/// </summary>
internal sealed class KeyRangeSet
{
    private readonly KeyRange[] _ranges;

    private KeyRangeSet(KeyRange[] ranges) => _ranges = ranges;

    /// <summary>Gets the ranges, in order.</summary>
    public IReadOnlyList<KeyRange> Ranges => _ranges;

    /// <summary>Creates the union of ranges.</summary>
    public static KeyRangeSet Of(IEnumerable<KeyRange> ranges)
    {
        var merged = new List<KeyRange>();
        foreach (var range in ranges.Where(static range => !range.IsEmpty).OrderBy(static range => range.Start, ByteOrder.Instance))
        {
            if (merged.Count > 0 && Reaches(merged[^1], range.Start))
            {
                merged[^1] = KeyRange.Between(merged[^1].Start, Later(merged[^1].End, range.End));
            }
            else
            {
                merged.Add(range);
            }
        }

        return new KeyRangeSet([.. merged]);
    }

    /// <summary>Returns whether the set contains a key.</summary>
    public bool Contains(ReadOnlySpan<byte> key) => FindBefore(key) is { } range && range.Contains(key);

    /// <summary>Returns whether the set contains all keys of a range. Of a range without keys, it has to contain the start.</summary>
    public bool Contains(KeyRange range) =>
        FindBefore(range.Start) is { } found
        && found.Contains(range.Start)
        && (found.End is null || (range.End is { } end && end.AsSpan().SequenceCompareTo(found.End) <= 0));

    /// <summary>Returns whether the set contains all keys of a lease. Takes one step per range, however many keys the lease has.</summary>
    public bool ContainsAll(Lease lease)
    {
        var key = lease.FirstKey;
        while (key is not null && FindBefore(key) is { } range && range.Contains(key))
        {
            key = lease.FindKeyFrom(range.End);
        }

        return key is null;
    }

    /// <summary>Returns whether the set contains a key of a lease. Takes one step per range at most.</summary>
    public bool ContainsAny(Lease lease) => lease.FirstKey is { } first
        && (Contains(first) || _ranges.Any(range => lease.FindKeyFrom(range.Start) is { } key && range.Contains(key)));

    /// <summary>Returns the keys that are in both sets.</summary>
    public IEnumerable<KeyRange> Intersect(KeyRangeSet other) =>
        from own in _ranges
        from range in other._ranges
        where own.Intersects(range)
        select KeyRange.Between(Later(own.Start, range.Start)!, Later(own.End, range.End) == own.End ? range.End : own.End);

    /// <summary>Finds the last range that starts at a key or before it.</summary>
    private KeyRange? FindBefore(ReadOnlySpan<byte> key)
    {
        var low = 0;
        var high = _ranges.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_ranges[middle].Start.AsSpan().SequenceCompareTo(key) <= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low == 0 ? null : _ranges[low - 1];
    }

    private static bool Reaches(KeyRange range, byte[] key) => range.End is null || range.End.AsSpan().SequenceCompareTo(key) >= 0;

    /// <summary>Returns the later of two ends; null is no end.</summary>
    private static byte[]? Later(byte[]? left, byte[]? right) =>
        left is null || right is null ? null : left.AsSpan().SequenceCompareTo(right) >= 0 ? left : right;
}
