using System.Runtime.InteropServices;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Watching;

/// <summary>
/// The keys of one write in sorted order. The events of a range are then adjacent, so overlapping ranges need no lists of their own. Only
/// the hub's turn uses it.
/// </summary>
internal sealed class SortedEvents
{
    /// <summary>The number of events whose buffers are kept between writes.</summary>
    private const int CapacityKept = 256;

    private readonly List<byte[]> _keys = [];
    private readonly List<int> _places = [];
    private readonly List<int> _selected = [];

    /// <summary>Returns the sorted keys, which are valid until <see cref="Clear"/>.</summary>
    public ReadOnlySpan<byte[]> Sort(ReadOnlySpan<KeyEvent> events)
    {
        for (var i = 0; i < events.Length; i++)
        {
            _keys.Add(events[i].Current.Key);
            _places.Add(i);
        }

        var keys = CollectionsMarshal.AsSpan(_keys);
        keys.Sort(CollectionsMarshal.AsSpan(_places), static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return keys;
    }

    /// <summary>Returns the positions of a range's events in the order of the write. They are valid until the next call.</summary>
    public ReadOnlySpan<int> PlacesOf(TouchedRange range)
    {
        _selected.Clear();
        _selected.AddRange(CollectionsMarshal.AsSpan(_places)[range.Start..range.End]);
        _selected.Sort();
        return CollectionsMarshal.AsSpan(_selected);
    }

    public void Clear()
    {
        _keys.Clear();
        _places.Clear();
        _selected.Clear();
        if (_keys.Capacity > CapacityKept)
        {
            _keys.Capacity = _places.Capacity = _selected.Capacity = CapacityKept;
        }
    }
}
