using System.Diagnostics;

namespace Coordination.Storage.Committing;

/// <summary>
/// The bounded queue of a <see cref="GroupCommitter"/>. Many threads add items, and one at a time takes all of them. Two lists are swapped,
/// so that the queue neither allocates nor copies in the long run. Thread-safe.
/// </summary>
internal sealed class CommitQueue(GroupCommitterOptions options)
{
    private readonly object _gate = new();
    private List<CommitItem> _items = [];
    private long _bytes;
    private int _blocked;
    private Exception? _failure;
    private bool _isClosed;
    private volatile bool _isFull;

    /// <summary>Whether a thread is writing the items that it has taken.</summary>
    private bool _isTaken;

    /// <summary>Whether the only item is left to its submitter, so that the committer's thread was not woken.</summary>
    private bool _isLeft;

    /// <summary>Gets a value that indicates whether no item waits.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _items.Count == 0;
            }
        }
    }

    /// <summary>Gets a value that indicates whether the waiting items have reached a limit.</summary>
    public bool IsFull => _isFull;

    /// <summary>Adds an item.</summary>
    /// <param name="item">The item.</param>
    /// <param name="canWait">Whether the caller can wait while the queue is full.</param>
    /// <param name="isLeft">Whether the caller will call <see cref="TryTakeLeft"/> soon.</param>
    public void Add(in CommitItem item, bool canWait, bool isLeft = false)
    {
        lock (_gate)
        {
            while (canWait && IsFullLocked(item.Bytes))
            {
                // The caller may itself have left the item that fills the queue.
                WakeIfLeftLocked();
                _blocked++;
                Monitor.Wait(_gate);
                _blocked--;
            }

            AddLocked(item, isLeft);
        }
    }

    /// <summary>Adds an item, or returns false if the queue is full.</summary>
    public bool TryAdd(in CommitItem item)
    {
        lock (_gate)
        {
            if (IsFullLocked(item.Bytes))
            {
                return false;
            }

            AddLocked(item, isLeft: false);
            return true;
        }
    }

    /// <summary>
    /// Waits for items and swaps the list of all items with <paramref name="empty"/>. Returns false if the queue is closed and empty. Call
    /// <see cref="Release"/> after the items are written.
    /// </summary>
    public bool TakeAll(ref List<CommitItem> empty)
    {
        lock (_gate)
        {
            while (_isTaken || (_items.Count == 0 && !_isClosed))
            {
                Monitor.Wait(_gate);
            }

            TakeLocked(ref empty);
            return empty.Count > 0;
        }
    }

    /// <summary>Like <see cref="TakeAll"/>, but only takes an item that is still left to its submitter, and does not wait.</summary>
    public bool TryTakeLeft(ref List<CommitItem> empty)
    {
        lock (_gate)
        {
            if (!_isLeft)
            {
                return false;
            }

            TakeLocked(ref empty);
            return true;
        }
    }

    /// <summary>Lets other threads take items.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _isTaken = false;
            if (_items.Count > 0 || _isClosed)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Rejects further items. Queued items can still be taken.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Waits until the queue is closed, at most for a time. Returns whether it is closed.</summary>
    public bool WaitUntilClosed(TimeSpan timeout)
    {
        var began = Stopwatch.GetTimestamp();
        lock (_gate)
        {
            for (var left = timeout; !_isClosed && left > TimeSpan.Zero; left = timeout - Stopwatch.GetElapsedTime(began))
            {
                Monitor.Wait(_gate, left);
            }

            return _isClosed;
        }
    }

    /// <summary>Rejects further items and discards the queued ones.</summary>
    public void Fail(Exception failure)
    {
        lock (_gate)
        {
            _failure ??= failure;
            _isClosed = true;
            _isLeft = false;
            _items.Clear();
            Monitor.PulseAll(_gate);
        }
    }

    private bool IsFullLocked(long bytes) =>
        !_isClosed && _items.Count > 0 && (_items.Count >= options.QueueItemsMax || _bytes + bytes > options.QueueBytesMax);

    private void AddLocked(in CommitItem item, bool isLeft)
    {
        if (_isClosed)
        {
            throw new InvalidOperationException(
                _failure is null ? "The committer is closed." : "The log failed; the node must stop.", _failure);
        }

        _items.Add(item);
        _bytes += item.Bytes;
        _isFull = IsFullLocked(0);
        if (_isTaken)
        {
            // The thread that writes wakes the committer's thread afterwards.
            return;
        }

        if (_items.Count > 1)
        {
            WakeIfLeftLocked();
        }
        else if (isLeft)
        {
            _isLeft = true;
        }
        else
        {
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Gives an item that was left to its submitter to the committer's thread.</summary>
    private void WakeIfLeftLocked()
    {
        if (_isLeft)
        {
            _isLeft = false;
            Monitor.PulseAll(_gate);
        }
    }

    private void TakeLocked(ref List<CommitItem> empty)
    {
        (_items, empty) = (empty, _items);
        _bytes = 0;
        _isFull = false;
        _isLeft = false;
        _isTaken = empty.Count > 0;
        if (_blocked > 0)
        {
            Monitor.PulseAll(_gate);
        }
    }
}
