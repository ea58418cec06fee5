using Coordination.Replication.Watching;

namespace Coordination.Replication.Waiting;

/// <summary>The waiters by their keys, as linked lists. Guarded by the lock of the <see cref="WaiterTable"/>.</summary>
internal sealed class KeyWaiters
{
    private Dictionary<ReadOnlyMemory<byte>, TableWaiter> _first = new(EqualityComparer<ReadOnlyMemory<byte>>.Create(
        static (a, b) => a.Span.SequenceEqual(b.Span), static key => KeyEquality.Instance.GetHashCode(key.Span)));

    public bool IsEmpty => _first.Count == 0;

    public IEnumerable<TableWaiter> All
    {
        get
        {
            foreach (var first in _first.Values)
            {
                for (var waiter = first; waiter is not null; waiter = waiter.Next)
                {
                    yield return waiter;
                }
            }
        }
    }

    public TableWaiter? FindFirst(ReadOnlyMemory<byte> key) => _first.TryGetValue(key, out var first) ? first : null;

    /// <summary>Adds a waiter that is in no list. The first of a list is its own predecessor.</summary>
    public void Add(TableWaiter waiter)
    {
        var first = _first.TryAdd(waiter.Key, waiter) ? null : _first[waiter.Key];
        (waiter.Previous, waiter.Next) = (first ?? waiter, first?.Next);
        waiter.Next?.Previous = waiter;
        first?.Next = waiter;
    }

    /// <summary>Removes a waiter if it is in a list.</summary>
    public void Remove(TableWaiter waiter)
    {
        var (previous, next) = (waiter.Previous, waiter.Next);
        (waiter.Previous, waiter.Next) = (null, null);
        if (previous != waiter)
        {
            previous?.Next = next;
            next?.Previous = previous;
        }
        else if (next is not null)
        {
            _first[waiter.Key] = next.Previous = next;
        }
        else
        {
            _first.Remove(waiter.Key);
        }
    }

    /// <summary>Returns the memory of a past burst. A small table keeps its size, because busy locks empty it all the time.</summary>
    public void Shrink() => _first = _first.Capacity > 4096 ? Tables.Shrink(_first) : _first;
}
