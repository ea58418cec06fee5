using System.Collections.Concurrent;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Partitions;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Watching;

/// <summary>
/// The watches on one partition. Committed writes and requests of the streams' owners arrive as messages in one queue. One turn at a time
/// processes some of them (<see cref="WatchTable"/>) and passes the output to the streams. Nothing here blocks.
/// </summary>
/// <remarks>
/// The guarantees are etcd's: a watcher receives every change of its keys from its start revision on, in order, once, and all changes of a
/// revision together. After a progress notification it receives no change up to that revision. Memory is limited (<see
/// cref="WatchHubOptions"/>): a slow watcher gets no live events until it has read the missed history, and is cancelled if that was
/// compacted.
/// </remarks>
public sealed class WatchHub : IThreadPoolWorkItem
{
    /// <summary>The number of messages after which output is passed to the streams, and slow watchers read a part of the history.</summary>
    internal const int InputsPerTurnMax = 64;

    /// <summary>The size of a waiting event without its value.</summary>
    private const int EventBytes = 128;

    private readonly ConcurrentQueue<HubInput> _inputs = new();
    private readonly Adoptions _adoptions = new();
    private readonly WatchTable _table;
    private readonly WatchHubOptions _options;
    private readonly ILogger _logger;
    private readonly QueueBudget _budget;
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _backlogBytes;
    private int _isScheduled;
    private int _isMissNoted;
    private int _streams;
    private volatile bool _isStopping;
    private bool _hasEnded;

    /// <summary>Creates the hub of a partition.</summary>
    /// <param name="view">Returns the partition's committed state. Thread-safe.</param>
    /// <param name="encoder">The encoder for events.</param>
    /// <param name="options">The limits and intervals.</param>
    /// <param name="time">The clock for progress notifications.</param>
    /// <param name="logger">The logger for failures.</param>
    public WatchHub(
        Func<StoreView> view, IWatchEventEncoder encoder, WatchHubOptions options, TimeProvider time, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(options);
        _budget = new QueueBudget(options.QueuedBytesMax, options.SharedBudget);
        _table = new WatchTable(view, _adoptions, encoder, _budget, options, time, logger);
        _options = options;
        _logger = logger;
    }

    /// <summary>Gets the number of open streams.</summary>
    public int StreamCount => Volatile.Read(ref _streams);

    /// <summary>Gets the number of watchers.</summary>
    public int WatcherCount => _table.WatcherCount;

    /// <summary>Gets the approximate number of watchers that read history, because they started in the past or were too slow.</summary>
    public int LaggingWatcherCount => _table.LaggingCount;

    /// <summary>Gets the number of events passed to streams, counted for each watcher.</summary>
    public long EventsSent => _table.EventsSent;

    /// <summary>Gets the size of unsent events in bytes.</summary>
    public long QueuedBytes => _budget.Bytes;

    /// <summary>
    /// Gets a task that completes with the reason if the hub fails, for example because history cannot be read. All streams end then.
    /// </summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Opens a stream. The caller disposes it.</summary>
    public WatchStream OpenStream()
    {
        var stream = new WatchStream(this, _options, _budget);
        Interlocked.Increment(ref _streams);
        Post(new HubInput(HubInputKind.Open, stream));
        return stream;
    }

    /// <summary>
    /// Adds committed writes, in order and each once. The applying thread calls it after the view contains them and before the proposals
    /// complete. So if a client knows of a write and then requests progress, it gets at least the revision of the write.
    /// </summary>
    /// <param name="writes">The writes. The hub takes ownership of the list.</param>
    public void Publish(IReadOnlyList<AppliedWrite> writes)
    {
        ArgumentNullException.ThrowIfNull(writes);

        // A stream that is opened after this point reads the view, which has the writes (see Create). The two memory accesses must not be
        // reordered.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _streams) == 0)
        {
            return;
        }

        var bytes = SizeOf(writes);
        var backlog = Interlocked.Add(ref _backlogBytes, bytes);
        if (backlog > _options.BacklogBytesMax && backlog > bytes)
        {
            Interlocked.Add(ref _backlogBytes, -bytes);
            Missed();
            return;
        }

        Post(new HubInput(HubInputKind.Writes, Content: writes, Number: bytes));
    }

    /// <summary>
    /// Called by the applying thread when the view contains changes that were not published here. All watchers then read history.
    /// </summary>
    public void Missed()
    {
        if (Interlocked.Exchange(ref _isMissNoted, 1) == 0)
        {
            Post(new HubInput(HubInputKind.Missed));
        }
    }

    /// <summary>Called by the applying thread when the partition reverses a delegation, before any view contains it.</summary>
    /// <param name="adopted">The delegation.</param>
    /// <param name="revision">The first revision at which the partition owns the keys again.</param>
    public void Adopting(Delegation adopted, long revision)
    {
        ArgumentNullException.ThrowIfNull(adopted);
        _adoptions.Add(adopted, revision);
    }

    /// <summary>
    /// Called by the applying thread when the view has another ownership than before, after the previous writes were published.
    /// </summary>
    public void OwnershipChanged() => Post(new HubInput(HubInputKind.OwnershipChanged));

    /// <summary>Ends all streams, including those that are opened later.</summary>
    public void Stop()
    {
        _isStopping = true;
        Post(new HubInput(HubInputKind.Stop));
    }

    /// <summary>Executes one turn.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        var hasMore = false;
        try
        {
            hasMore = RunTurn();
        }
        catch (Exception failure) when (!_hasEnded)
        {
            // Watchers may have missed events, so their streams must end.
            End(failure);
        }

        if (hasMore || !_inputs.IsEmpty)
        {
            ScheduleTurn();
            return;
        }

        Interlocked.Exchange(ref _isScheduled, 0);
        if (!_inputs.IsEmpty)
        {
            Schedule();
        }
    }

    internal void Post(HubInput input)
    {
        _inputs.Enqueue(input);
        Schedule();
    }

    private static long SizeOf(IReadOnlyList<AppliedWrite> writes)
    {
        long bytes = 0;
        for (var i = 0; i < writes.Count; i++)
        {
            foreach (var happened in writes[i].Events)
            {
                bytes += EventBytes + happened.Current.Value.Length;
            }
        }

        return bytes;
    }

    private void Schedule()
    {
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
        {
            ScheduleTurn();
        }
    }

    private void ScheduleTurn()
    {
        try
        {
            _options.Scheduler.Schedule(this);
        }
        catch
        {
            // There is no memory for the turn. The next input schedules it.
            Interlocked.Exchange(ref _isScheduled, 0);
            throw;
        }
    }

    private bool RunTurn()
    {
        for (var i = 0; i < InputsPerTurnMax && _inputs.TryDequeue(out var input); i++)
        {
            Handle(input);
        }

        return !_hasEnded && _table.EndTurn();
    }

    private void Handle(HubInput input)
    {
        switch (input)
        {
            case { Kind: HubInputKind.Stop }:
                End(null);
                break;
            case { Kind: HubInputKind.Open, Stream: { } stream }:
                _table.Open(stream);
                if (_hasEnded)
                {
                    stream.Queue.EndWith(WatchStreamEnd.Stopped);
                }

                break;
            case { Kind: HubInputKind.Close, Stream: { } stream }:
                if (_table.Close(stream))
                {
                    Interlocked.Decrement(ref _streams);
                }

                break;
            default:
                if (!_hasEnded)
                {
                    HandleOpen(input);
                }

                break;
        }
    }

    /// <summary>Handles a message that matters only while the hub is running.</summary>
    private void HandleOpen(HubInput input)
    {
        switch (input)
        {
            case { Kind: HubInputKind.Writes, Content: IReadOnlyList<AppliedWrite> writes }:
                Interlocked.Add(ref _backlogBytes, -input.Number);
                _table.SendWrites(writes);
                break;
            case { Kind: HubInputKind.Missed }:
                Interlocked.Exchange(ref _isMissNoted, 0);
                _table.OnWritesMissed();
                break;
            case { Kind: HubInputKind.OwnershipChanged }:
                _table.CheckOwnership();
                break;
            case { Stream: { } stream } when stream.End == WatchStreamEnd.None:
                HandleRequest(stream, input);
                break;
            default:
                break;
        }
    }

    private void HandleRequest(WatchStream stream, HubInput input)
    {
        switch (input)
        {
            case { Kind: HubInputKind.Create, Content: WatchCreation creation }:
                _table.Create(stream, creation);
                break;
            case { Kind: HubInputKind.Cancel }:
                _table.Cancel(stream, input.Number);
                break;
            case { Kind: HubInputKind.Progress }:
                _table.RequestProgress(stream);
                break;
            case { Kind: HubInputKind.NotifyDue }:
                _table.NotifyProgress(stream);
                break;
            default:
                Invariant.Fail($"A stream sent {input.Kind}.");
                break;
        }
    }

    private void End(Exception? failure)
    {
        _hasEnded = true;
        _table.EndAll();
        if (failure is not null && !_isStopping)
        {
            WatchLog.Failed(_logger, failure);
            _failed.TrySetResult(failure);
        }
    }
}
