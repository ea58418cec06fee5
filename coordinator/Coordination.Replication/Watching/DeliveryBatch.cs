namespace Coordination.Replication.Watching;

/// <summary>A list of deliveries in order. Not thread-safe.</summary>
internal sealed class DeliveryBatch
{
    private const int LengthMin = 16;
    private const int KeptLengthMax = 256;

    /// <summary>The size of a delivery without its events.</summary>
    private const int DeliveryBytes = 32;

    /// <summary>The size of a notice without its events.</summary>
    private const int NoticeBytes = 112;

    private WatchDelivery[] _items = new WatchDelivery[LengthMin];
    private WatchNotice? _last;

    /// <summary>A larger array. A busy stream reuses it, and an idle one loses it to the garbage collector.</summary>
    private WeakReference<WatchDelivery[]>? _spare;

    public int Count { get; private set; }

    /// <summary>Gets the memory that the deliveries use. Consecutive deliveries with the same notice share it.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the number of deliveries that respond to requests.</summary>
    public int Answers { get; private set; }

    public ReadOnlyMemory<WatchDelivery> Items => _items.AsMemory(0, Count);

    public void Add(WatchDelivery delivery)
    {
        if (Count == _items.Length)
        {
            Grow(Count + 1);
        }

        _items[Count++] = delivery;
        Bytes += DeliveryBytes;
        if (!ReferenceEquals(delivery.Notice, _last))
        {
            _last = delivery.Notice;
            Bytes += delivery.Notice.Events.Length;
        }
    }

    /// <summary>Adds the response to a request.</summary>
    public void AddAnswer(WatchDelivery delivery)
    {
        Add(delivery);
        Answers++;
    }

    /// <summary>
    /// Groups the deliveries by watcher from an index on, so that each group can be sent as one response. The order within a group stays.
    /// </summary>
    public void GroupByWatcher(int first)
    {
        var added = new ArraySegment<WatchDelivery>(_items, first, Count - first);
        if (added.Any(delivery => delivery.WatchId != added[0].WatchId))
        {
            WatchDelivery[] grouped = [.. added.OrderBy(static delivery => delivery.WatchId)];
            grouped.CopyTo(_items, first);
        }
    }

    /// <inheritdoc cref="DeliveryQueue.Measure"/>
    public long Measure(HashSet<WatchNotice> known, List<WatchNotice> added)
    {
        var bytes = (long)Count * DeliveryBytes;
        foreach (var (_, notice) in Items.Span)
        {
            if (known.Add(notice))
            {
                added.Add(notice);
                bytes += NoticeBytes + notice.Events.Length;
            }
        }

        return bytes;
    }

    public void Append(DeliveryBatch other)
    {
        var count = Count + other.Count;
        if (count > _items.Length)
        {
            Grow(count);
        }

        other.Items.CopyTo(_items.AsMemory(Count));
        Count = count;
        Bytes += other.Bytes;
        Answers += other.Answers;
        _last = other._last;
    }

    /// <summary>Removes all deliveries, and releases a large array.</summary>
    public void Clear()
    {
        Array.Clear(_items, 0, Count);
        _items = _items.Length > KeptLengthMax ? [] : _items;
        Count = 0;
        Bytes = 0;
        Answers = 0;
        _last = null;
    }

    private void Grow(int count)
    {
        var length = Math.Max(count, Math.Max(LengthMin, _items.Length * 2));
        if (_spare is null || !_spare.TryGetTarget(out var larger) || larger.Length < length)
        {
            larger = new WatchDelivery[length];
            _spare = length > KeptLengthMax ? new(larger) : null;
        }

        Items.CopyTo(larger);
        _items = larger;
    }
}
