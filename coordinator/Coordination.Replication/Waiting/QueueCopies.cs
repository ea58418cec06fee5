using Coordination.Replication.Watching;

namespace Coordination.Replication.Waiting;

/// <summary>The loaded queues, by their prefixes. Guarded by the lock of the <see cref="WaiterTable"/>.</summary>
internal sealed class QueueCopies
{
    private const int KeptMax = 8;

    private readonly QueueCopy?[] _kept = new QueueCopy?[KeptMax];

    /// <summary>A prefix has one copy for each way to recognize waiters.</summary>
    private Dictionary<byte[], List<QueueCopy>> _copies = new(KeyEquality.Instance);
    private int _lastKept;

    /// <summary>Gets a length that no prefix exceeds. It spares long keys a lookup for each of their slashes.</summary>
    public int PrefixBytesMax { get; private set; }

    public List<QueueCopy>? Find(ReadOnlySpan<byte> prefix) =>
        _copies.Count > 0 && _copies.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(prefix, out var found) ? found : null;

    public QueueCopy? Find(QueueRules rules)
    {
        var copies = Find(rules.Keys.Start);
        for (var i = 0; i < copies?.Count; i++)
        {
            if (copies[i].IsWaiterName == rules.IsWaiterName)
            {
                return copies[i];
            }
        }

        return null;
    }

    /// <summary>Makes a waiter use another copy, or none. A copy is kept while it has users.</summary>
    public void Assign(TableWaiter waiter, QueueCopy? copy)
    {
        Use(copy);
        (var old, waiter.Copy) = (waiter.Copy, copy);
        Release(old);
    }

    /// <summary>Keeps a copy without waiters, until later ones replace it.</summary>
    public void Keep(QueueCopy copy)
    {
        Use(copy);
        _lastKept = (_lastKept + 1) % KeptMax;
        (var old, _kept[_lastKept]) = (_kept[_lastKept], copy);
        Release(old);
    }

    /// <summary>Discards all copies. Waiters can still refer to them, but never find them again.</summary>
    public void Clear()
    {
        _copies.Clear();
        Array.Clear(_kept);
        PrefixBytesMax = 0;
    }

    private void Use(QueueCopy? copy)
    {
        if (copy is { Users: 0 })
        {
            _copies[copy.Prefix] = [.. Find(copy.Prefix) ?? [], copy];
            PrefixBytesMax = Math.Max(PrefixBytesMax, copy.Prefix.Length);
        }

        copy?.Users += 1;
    }

    private void Release(QueueCopy? copy)
    {
        if (copy is not null && --copy.Users == 0 && Find(copy.Prefix) is { } copies && copies.Remove(copy) && copies.Count == 0)
        {
            _copies.Remove(copy.Prefix);
            PrefixBytesMax = _copies.Count == 0 ? 0 : PrefixBytesMax;
            _copies = Tables.Shrink(_copies);
        }
    }
}
