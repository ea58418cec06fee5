namespace Coordination.Raft.Log;

/// <summary>
/// The entries of a log in memory, in order and without gaps. Each slot of the array is written only once; truncation and growth use a new
/// array. So slices never change, and messages, writes and the state machine can share them without copies.
/// </summary>
internal sealed class EntryBuffer
{
    private const int InitialCapacity = 64;

    /// <summary>The size of removed entries that may stay in memory, in addition to an eighth of the remaining ones.</summary>
    private const int RemovedBytesMax = 16 << 10;

    private Entry[] _slots = new Entry[InitialCapacity];
    private int _head;
    private int _count;
    private long _removedBytes;

    /// <summary>Gets the number of entries.</summary>
    public int Count => _count;

    /// <summary>Gets the total size of the entries, as counted against limits.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the entry at a position, counted from the oldest.</summary>
    public Entry this[int position]
    {
        get
        {
            Invariant.Check((uint)position < (uint)_count, $"Place {position} is outside the {_count} entries in memory.");
            return _slots[_head + position];
        }
    }

    /// <summary>Adds an entry at the end.</summary>
    public void Add(Entry entry)
    {
        if (_head + _count == _slots.Length)
        {
            Move(Math.Max(InitialCapacity, _count * 2));
        }

        _slots[_head + _count] = entry;
        _count++;
        Bytes += entry.SizeBytes;
    }

    /// <summary>Returns a slice of the entries. It stays unchanged when the log changes.</summary>
    public ReadOnlyMemory<Entry> Slice(int position, int count)
    {
        Invariant.Check(
            position >= 0 && count >= 0 && position + count <= _count,
            $"The slice [{position}, {position + count}) is outside the {_count} entries in memory.");
        return _slots.AsMemory(_head + position, count);
    }

    /// <summary>Removes the oldest entries.</summary>
    public void RemoveFirst(int count)
    {
        Invariant.Check(count >= 0 && count <= _count, $"Cannot drop {count} of {_count} entries.");
        for (var i = 0; i < count; i++)
        {
            Bytes -= _slots[_head + i].SizeBytes;
            _removedBytes += _slots[_head + i].SizeBytes;
        }

        _head += count;
        _count -= count;

        // Slots before the head keep removed entries in memory, so use a new array when they are many or large. Its size is the number of
        // slots used so far, which will probably be needed again before the next compaction. A smaller array would have to grow several
        // times.
        if ((_head > InitialCapacity && _head > _count * 2) || _removedBytes > RemovedBytesMax + (Bytes / 8))
        {
            Move(_head + _count);
        }
    }

    /// <summary>Removes the newest entries and keeps the first <paramref name="count"/>.</summary>
    public void KeepFirst(int count)
    {
        Invariant.Check(count >= 0 && count <= _count, $"Cannot keep {count} of {_count} entries.");
        if (count == _count)
        {
            return;
        }

        for (var i = count; i < _count; i++)
        {
            Bytes -= _slots[_head + i].SizeBytes;
        }

        _count = count;
        Move(Math.Max(InitialCapacity, _count * 2));
    }

    private void Move(int capacity)
    {
        var slots = new Entry[capacity];
        _slots.AsSpan(_head, _count).CopyTo(slots);
        _slots = slots;
        (_head, _removedBytes) = (0, 0);
    }
}
