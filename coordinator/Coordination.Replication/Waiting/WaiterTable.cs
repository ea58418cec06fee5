using System.Runtime.InteropServices;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Waiting;

/// <summary>
/// The lock waiters, holders and observers that this member serves in one partition. The applying thread feeds it with each commit, and
/// wakes the waiters whose key has changed or whose turn has come. Their owners then check them again. Thread-safe.
/// </summary>
/// <remarks>
/// Only <see cref="Check"/> decides, from one view, and it begins the next wait under the same lock. So no change can fall between a
/// decision and the wait. A needless wake-up is harmless, so all waiters are woken when the events of a change are unknown.
/// </remarks>
/// <param name="initial">The committed state.</param>
public sealed class WaiterTable(StoreView initial)
{
    /// <summary>The number of keys with a queue's prefix up to which it is loaded. The applying thread can wait for that.</summary>
    public const int LoadedKeysMax = 16_384;

    /// <summary>The length of a queue's prefix up to which it is loaded. It limits the lookups for each applied key.</summary>
    public const int PrefixBytesMax = 512;

    /// <summary>A queue with this many keys stays loaded without waiters, so that each try does not scan it again.</summary>
    private const int CostlyKeysMin = 256;

    private readonly Lock _lock = new();
    private readonly KeyWaiters _keys = new();
    private readonly QueueCopies _queues = new();

    /// <summary>The waiters that know a later revision than the table.</summary>
    private readonly HashSet<TableWaiter> _early = [];

    /// <summary>Only the applying thread uses it.</summary>
    private readonly Queue<TableWaiter> _woken = new();
    private StoreView? _view = initial;

    /// <summary>Gets a value that indicates whether the table has no waiter and no loaded queue.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_lock)
            {
                return IsEmptyLocked;
            }
        }
    }

    private bool IsEmptyLocked => _keys.IsEmpty && _early.Count == 0 && _queues.PrefixBytesMax == 0;

    /// <summary>Finds the state of a waiter, and wakes it when that changes. Call <see cref="Remove"/> at the end.</summary>
    /// <param name="waiter">The waiter. It leaves any other table.</param>
    /// <param name="state">The state; null until the replica has applied the waiter's revision.</param>
    /// <returns>False if the replica lacks the keys or has stopped, or the queue exceeds a limit.</returns>
    public bool Check(TableWaiter waiter, out WaiterState? state)
    {
        ArgumentNullException.ThrowIfNull(waiter);
        if (waiter.Table != this)
        {
            waiter.Table?.Remove(waiter);
        }

        lock (_lock)
        {
            (waiter.Table, state) = (this, null);
            EndWaitLocked(waiter);
            if (_view is not { IsUnloaded: false } view || !Owns(view, waiter))
            {
                return false;
            }

            return view.Revision < waiter.Revision ? _early.Add(waiter) : (state = DecideLocked(view, waiter)) is not null;
        }
    }

    /// <summary>Forgets a waiter of this table. A wake-up that has begun can still reach it.</summary>
    public void Remove(TableWaiter waiter)
    {
        ArgumentNullException.ThrowIfNull(waiter);
        lock (_lock)
        {
            EndWaitLocked(waiter);
            _queues.Assign(waiter, copy: null);
            waiter.Table = null;
            _keys.Shrink();
        }
    }

    /// <summary>Returns whether a waiter of this table waits for its turn in a queue.</summary>
    public bool HasWaiters(QueueRules queue)
    {
        ArgumentNullException.ThrowIfNull(queue);
        lock (_lock)
        {
            return _queues.Find(queue) is { HasWaiters: true };
        }
    }

    /// <summary>Called by the applying thread with each new view.</summary>
    /// <param name="view">The view; null when the replica stops.</param>
    /// <param name="writes">All writes since the previous view; null if they are unknown.</param>
    public void Publish(StoreView? view, List<AppliedWrite>? writes)
    {
        lock (_lock)
        {
            // Keys that move between partitions have no events.
            var isComplete = ReferenceEquals(view?.Ownership, _view?.Ownership) && writes?.Exists(static write => write.IsLarge) == false;

            // After an exception, the copies can be wrong. The table then serves no waiter.
            _view = null;
            if (!IsEmptyLocked && isComplete)
            {
                ApplyLocked(writes!);
            }
            else if (!IsEmptyLocked)
            {
                _queues.Clear();
                _keys.All.ToList().ForEach(WakeLocked);
            }

            WakeEarlyLocked(isComplete ? view!.Revision : long.MaxValue);
            _view = view;
        }

        while (_woken.TryDequeue(out var waiter))
        {
            waiter.Wake();
        }
    }

    private static bool Owns(StoreView view, TableWaiter waiter) => view.Ownership is var owner && owner.Owns(waiter.Key.Span)
        && (waiter.Queue is not { } queue || (owner.Owns(queue.Keys) && (queue.DelayMarker.IsEmpty || owner.Owns(queue.DelayMarker.Span))));

    private WaiterState? DecideLocked(StoreView view, TableWaiter waiter)
    {
        var keys = new KeyStates(view);
        var (own, queue) = (keys.Get(waiter.Key.Span), waiter.Queue);
        var copy = queue is null ? null : _queues.Find(queue);
        if (queue is not null && copy is null)
        {
            // Most locks are free, and need no copy.
            var others = keys.Count(queue.Keys) - (own.Exists && queue.Keys.Contains(waiter.Key.Span) ? 1 : 0);
            if (others >= queue.Permits && (others > LoadedKeysMax || queue.Keys.Start.Length > PrefixBytesMax))
            {
                return null;
            }

            copy = others < queue.Permits ? null : new QueueCopy(queue, keys);
            if (copy is not null && others >= CostlyKeysMin)
            {
                _queues.Keep(copy);
            }
        }

        var hasTurn = queue is not null && copy?.HasTurn(waiter.Token, queue.Permits) != false;
        var waits = copy is not null && !hasTurn && waiter.Token != 0;
        _queues.Assign(waiter, waits ? copy : null);
        _keys.Add(waiter);
        waiter.Place = waits ? copy!.Add(waiter, queue!.Permits) : null;
        return new WaiterState(view.Revision, own, hasTurn, IsDelayed: hasTurn && keys.Get(queue!.DelayMarker.Span).Exists);
    }

    private void ApplyLocked(List<AppliedWrite> writes)
    {
        foreach (var write in writes)
        {
            foreach (var change in write.Events)
            {
                while (_keys.FindFirst(change.Current.Key) is { } waiter)
                {
                    WakeLocked(waiter);
                }

                ApplyToQueuesLocked(change);
            }
        }
    }

    private void ApplyToQueuesLocked(in KeyEvent change)
    {
        var rest = change.Current.Key.AsSpan(0, Math.Min(change.Current.Key.Length, _queues.PrefixBytesMax));
        for (; rest.LastIndexOf((byte)'/') is >= 0 and var slash; rest = rest[..slash])
        {
            foreach (var copy in CollectionsMarshal.AsSpan(_queues.Find(rest[..(slash + 1)])))
            {
                var hasShrunk = copy.Apply(change);
                while (hasShrunk && copy.FindNext() is { } next)
                {
                    WakeLocked(next);
                }
            }
        }
    }

    private void WakeEarlyLocked(long revision)
    {
        foreach (var waiter in _early)
        {
            if (waiter.Revision <= revision)
            {
                WakeLocked(waiter);
            }
        }
    }

    private void WakeLocked(TableWaiter waiter)
    {
        _woken.Enqueue(waiter);
        EndWaitLocked(waiter);
    }

    private void EndWaitLocked(TableWaiter waiter)
    {
        if (waiter.Place is { } place)
        {
            waiter.Copy!.Remove(place);
            waiter.Place = null;
        }

        _keys.Remove(waiter);
        _ = _early.Count > 0 && _early.Remove(waiter);
    }
}
