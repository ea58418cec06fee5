using System.Runtime.InteropServices;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Waiting;

/// <summary>
/// The create revisions of all waiters' keys in one queue, and those waiters that this member serves. Guarded by the lock of the
/// <see cref="WaiterTable"/>.
/// </summary>
internal sealed class QueueCopy
{
    private readonly List<long> _tokens;

    /// <summary>The waiters by their permits. Only the first of each set can be the next to get its turn.</summary>
    private readonly SortedList<int, SortedSet<QueuePlace>> _places = new(capacity: 1);
    private long _lastNumber;

    public QueueCopy(QueueRules rules, KeyStates keys)
    {
        (Prefix, IsWaiterName) = (rules.Keys.Start, rules.IsWaiterName);
        _tokens = [.. keys.List(rules.Keys).Where(each => Counts(each.Key, each.State)).Select(static each => each.State.CreateRevision)];
        _tokens.Sort();
    }

    public byte[] Prefix { get; }

    public Func<ReadOnlySpan<byte>, bool>? IsWaiterName { get; }

    /// <summary>Gets or sets the number of waiters that refer to it.</summary>
    public int Users { get; set; }

    public bool HasWaiters => _places.Count > 0;

    /// <summary>Returns whether fewer keys than permits are ahead of a token. All keys are ahead of the token 0.</summary>
    public bool HasTurn(long token, int permits) => _tokens.Count < permits || (token != 0 && _tokens[permits - 1] >= token);

    public QueuePlace Add(TableWaiter waiter, int permits)
    {
        var place = new QueuePlace(waiter, permits, waiter.Token, ++_lastNumber);
        var places = _places.GetValueOrDefault(permits) ?? new(QueuePlace.Order);
        places.Add(place);
        _places[permits] = places;
        return place;
    }

    public void Remove(QueuePlace place)
    {
        var places = _places[place.Permits];
        if (places.Remove(place) && places.Count == 0)
        {
            _places.Remove(place.Permits);
        }
    }

    /// <summary>Returns a waiter that has its turn; null if there is none.</summary>
    public TableWaiter? FindNext()
    {
        for (var i = 0; i < _places.Count; i++)
        {
            if (_places.GetValueAtIndex(i).Min is { } first && HasTurn(first.Token, first.Permits))
            {
                return first.Waiter;
            }
        }

        return null;
    }

    /// <summary>Applies the change of a key with the prefix. Returns whether a waiter has left the queue.</summary>
    public bool Apply(in KeyEvent change)
    {
        var (key, before) = (change.Current.Key, change.Before.State);
        var after = new KeyState(change.Current.CreateRevision, change.Current.ModRevision, change.Current.Lease);
        var (counted, counts) = (Counts(key, before), Counts(key, after));
        if (counted == counts)
        {
            return false;
        }

        var index = CollectionsMarshal.AsSpan(_tokens).BinarySearch((counted ? before : after).CreateRevision);
        if (counted)
        {
            Invariant.Check(index >= 0, $"A queue lacks the waiter of revision {before.CreateRevision}.");
            _tokens.RemoveAt(index);
        }
        else
        {
            _tokens.Insert(index < 0 ? ~index : index, after.CreateRevision);
        }

        return counted;
    }

    private bool Counts(ReadOnlySpan<byte> key, KeyState state) =>
        state.Exists && (IsWaiterName is null || (state.Lease != 0 && IsWaiterName(key[Prefix.Length..])));
}
