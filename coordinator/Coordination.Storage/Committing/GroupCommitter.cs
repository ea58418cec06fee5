using System.Diagnostics;
using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Storage.Files;
using Coordination.Storage.Wal;

namespace Coordination.Storage.Committing;

/// <summary>
/// Owns a <see cref="WriteAheadLog"/>, which one thread at a time calls. All requests that were submitted while the disk was busy are
/// written together, so that one sync serves many partitions, and the groups grow with the load. Any thread can submit. The items of one
/// submitter keep their order, and so do their callbacks, which run on the writing thread. <para>That is a dedicated thread instead of one
/// from the pool, because it is blocked by the disk most of the time. Under a light load it can be the submitter (<see cref="WriteHere"/>).
/// Any failure is final: pending items are never reported as durable, later submissions are rejected, and the owner is notified once and
/// must stop the node. Only a full disk is not, with <see cref="WaitsForSpace"/>.</para>
/// </summary>
public sealed class GroupCommitter : ICommitter, IDisposable
{
    /// <summary>The size up to which a submitter writes a request itself.</summary>
    private const int WriteHereBytesMax = 64 * 1024;

    /// <summary>The size that the framing adds to a small request at most.</summary>
    private const int FramingBytesMax = 4096;

    /// <summary>The duration of a write that makes the disk too slow for submitters to wait for it.</summary>
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan SpaceRetryInterval = TimeSpan.FromMilliseconds(200);

    private readonly WriteAheadLog _log;
    private readonly GroupCommitterOptions _options;
    private readonly Action<Exception> _onFailure;
    private readonly CommitQueue _queue;
    private readonly Thread _thread;
    private readonly Lock _statusLock = new();
    private readonly DiskWait _wait = new();
    private long _lastSyncTicks;
    private WalStatus _status;
    private List<CommitItem> _itemsHere = [];

    /// <summary>The thread that writes now, or null.</summary>
    private volatile Thread? _writer;

    /// <summary>The time after which submitters can write. Until then, the disk was idle for less time than the last write took.</summary>
    private long _idleFrom = long.MaxValue;

    /// <summary>The free space of the log's newest segment.</summary>
    private long _roomBytes;
    private volatile bool _isWaitingForSpace;

    /// <summary>Creates the committer and starts its thread.</summary>
    /// <param name="log">An open log. The committer takes ownership of it.</param>
    /// <param name="options">The limits.</param>
    /// <param name="onFailure">Called once, on the writing thread, if the log fails. The node must then stop.</param>
    public GroupCommitter(WriteAheadLog log, GroupCommitterOptions options, Action<Exception> onFailure)
    {
        ArgumentNullException.ThrowIfNull(log);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(onFailure);
        _log = log;
        _options = options;
        _onFailure = onFailure;
        _queue = new CommitQueue(options);
        PublishStatus();
        _thread = new Thread(Run) { Name = "wal-committer", IsBackground = true };
        _thread.Start();
    }

    /// <summary>
    /// Gets or sets a value that indicates whether the committer waits while the disk has no space for a new segment of the log, instead of
    /// failing. Nothing is reported as durable in the meantime.
    /// </summary>
    public bool WaitsForSpace { get; set; }

    /// <summary>Gets a value that indicates whether the committer waits for space.</summary>
    public bool IsWaitingForSpace => _isWaitingForSpace;

    /// <inheritdoc/>
    public bool IsFull => _queue.IsFull;

    /// <summary>Gets how long the current write, sync or change of segments has waited for the disk; zero without one.</summary>
    public TimeSpan Waited => _wait.Elapsed;

    /// <summary>Gets how long it took to write the last group that needed a sync.</summary>
    public TimeSpan LastSyncDuration => new(Volatile.Read(ref _lastSyncTicks));

    /// <summary>Submits a request. See <see cref="GroupCommitterOptions.BlocksSubmitters"/> for a full queue.</summary>
    /// <inheritdoc cref="ICommitter.Submit" path="/exception"/>
    public void Submit(PartitionId partition, PersistRequest request, ICommitCallback callback)
    {
        var item = ItemOf(partition, request, callback);

        // A new segment takes longer, and may have to wait for space.
        var fits = (2 * item.Bytes) + FramingBytesMax <= Volatile.Read(ref _roomBytes);
        var isLeft = fits && item.Bytes <= WriteHereBytesMax && Stopwatch.GetTimestamp() >= Volatile.Read(ref _idleFrom)
            && _options.WillWriteHere?.Invoke(this) == true;
        Add(item, isLeft);
    }

    /// <summary>
    /// Writes the request that this thread has submitted, and calls its callback, unless the committer's thread does that. See <see
    /// cref="GroupCommitterOptions.WillWriteHere"/>.
    /// </summary>
    public void WriteHere()
    {
        if (_queue.TryTakeLeft(ref _itemsHere))
        {
            CommitTaken(_itemsHere);
        }
    }

    /// <summary>Submits a request, or returns false if the queue is full.</summary>
    /// <returns>True if the request was queued.</returns>
    /// <exception cref="InvalidOperationException">The committer is closed, or the log failed.</exception>
    public bool TrySubmit(PartitionId partition, PersistRequest request, ICommitCallback callback) =>
        _queue.TryAdd(ItemOf(partition, request, callback));

    /// <summary>
    /// Creates a partition whose log starts after <paramref name="start"/>, and calls <paramref name="done"/> when this is durable. After a
    /// crash, the log contains the partition with this hard state, or neither.
    /// </summary>
    public void CreatePartition(PartitionId partition, SnapshotMetadata start, HardState hardState, Action? done = null) =>
        Add(new CommitItem
        {
            Action = CommitAction.Create,
            Partition = partition,
            Snapshot = start,
            HardState = hardState,
            Done = done,
        });

    /// <summary>Drops a partition, and calls <paramref name="done"/> when this is durable.</summary>
    public void DropPartition(PartitionId partition, Action? done = null) =>
        Add(new CommitItem { Action = CommitAction.Drop, Partition = partition, Done = done });

    /// <inheritdoc/>
    public void Compact(PartitionId partition, SnapshotMetadata snapshot) =>
        Add(new CommitItem { Action = CommitAction.Compact, Partition = partition, Snapshot = snapshot });

    /// <inheritdoc/>
    public void Purge(Action<PurgeResult>? purged = null) =>
        Add(new CommitItem { Action = CommitAction.Purge, Purged = purged });

    /// <summary>Gets the figures of the log as of the last write. Thread-safe.</summary>
    public WalStatus GetStatus()
    {
        lock (_statusLock)
        {
            return _status;
        }
    }

    /// <summary>Rejects further items, completes the submitted ones, and closes the log.</summary>
    public void Dispose()
    {
        _queue.Close();
        if (Thread.CurrentThread != _writer)
        {
            _thread.Join();
        }
    }

    private static CommitItem ItemOf(PartitionId partition, PersistRequest request, ICommitCallback callback)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(callback);
        long bytes = 0;
        foreach (var entry in request.Entries.Span)
        {
            bytes += entry.SizeBytes;
        }

        return new CommitItem
        {
            Action = CommitAction.Append,
            Partition = partition,
            Request = request,
            Callback = callback,
            Bytes = bytes,
        };
    }

    /// <summary>Adds an item. The writing thread never waits for space in the queue, because no other thread can remove items.</summary>
    private void Add(in CommitItem item, bool isLeft = false) =>
        _queue.Add(item, canWait: _options.BlocksSubmitters && Thread.CurrentThread != _writer, isLeft);

    private void Run()
    {
        var items = new List<CommitItem>();
        while (_queue.TakeAll(ref items))
        {
            CommitTaken(items);
        }

        _log.Dispose();
    }

    private void CommitTaken(List<CommitItem> items)
    {
        _writer = Thread.CurrentThread;
        try
        {
            Commit(items);
        }
        catch (OperationCanceledException closed)
        {
            // The disk was full until the end. Nobody was told that the items are durable.
            _queue.Fail(closed);
        }
        catch (Exception failure)
        {
            // Any failure leaves the end of the log unknown, so no further item may be reported as durable.
            _queue.Fail(failure);
            _onFailure(failure);
        }
        finally
        {
            items.Clear();
            _writer = null;
            _queue.Release();
        }
    }

    private void Commit(List<CommitItem> items)
    {
        var began = Stopwatch.GetTimestamp();
        var mustSync = false;
        _wait.Begin();
        foreach (var item in items)
        {
            Buffer(item);
            mustSync |= item.MustSync;
            if (_log.BufferedBytes >= _options.BatchBytesTarget)
            {
                WriteBatch();
            }
        }

        WriteBatch();
        if (mustSync)
        {
            _log.Sync();
            Volatile.Write(ref _lastSyncTicks, _wait.Elapsed.Ticks);
        }

        _wait.End();
        var ended = Stopwatch.GetTimestamp();
        var isSlow = Stopwatch.GetElapsedTime(began, ended) >= SlowWrite;
        Volatile.Write(ref _idleFrom, isSlow ? long.MaxValue : ended + (ended - began));
        PublishStatus();
        var isIdle = _queue.IsEmpty;
        if (isIdle)
        {
            _options.IdleCallbacksBegin?.Invoke();
        }

        foreach (var item in items)
        {
            Complete(item);
        }

        if (isIdle)
        {
            _options.IdleCallbacksEnd?.Invoke();
        }
    }

    /// <exception cref="DiskFullException">There is no space, and the committer does not wait for it.</exception>
    /// <exception cref="OperationCanceledException">The committer was closed while it waited.</exception>
    private void WriteBatch()
    {
        while (!_log.TryWriteBatch(out var full))
        {
            if (!WaitsForSpace)
            {
                throw full;
            }

            // A full disk has responded.
            _wait.End();
            _isWaitingForSpace = true;
            if (_queue.WaitUntilClosed(SpaceRetryInterval))
            {
                throw new OperationCanceledException("The log was closed while it waited for space.", full);
            }

            _wait.Begin();
        }

        _isWaitingForSpace = false;
    }

    private void Buffer(in CommitItem item)
    {
        switch (item.Action)
        {
            case CommitAction.Append when item.Request is { } request:
                _log.Append(item.Partition, request);
                break;
            case CommitAction.Create when item.Snapshot is { } start:
                _log.CreatePartition(item.Partition, start, item.HardState);
                break;
            case CommitAction.Drop:
                _log.DropPartition(item.Partition);
                break;
            case CommitAction.Compact when item.Snapshot is { } snapshot:
                _log.Compact(item.Partition, snapshot);
                break;
            default:
                Invariant.Check(item.Action == CommitAction.Purge, $"An item of kind {item.Action} has no data.");
                break;
        }
    }

    private void Complete(in CommitItem item)
    {
        if (item.Action == CommitAction.Purge)
        {
            _wait.Begin();
            var deleted = _log.Purge();
            _wait.End();
            PublishStatus();
            item.Purged?.Invoke(new PurgeResult(deleted, _log.PinningOldestSegment()));
            return;
        }

        if (item.Request is { } request)
        {
            item.Callback?.Persisted(item.Partition, request.Sequence);
        }

        item.Done?.Invoke();
    }

    private void PublishStatus()
    {
        var status = _log.GetStatus();
        Volatile.Write(ref _roomBytes, status.RoomBytes);
        lock (_statusLock)
        {
            _status = status;
        }
    }
}
