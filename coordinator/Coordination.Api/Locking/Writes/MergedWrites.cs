using System.Diagnostics;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Replication;
using Coordination.StateMachine.Access;

namespace Coordination.Api.Locking.Writes;

/// <summary>
/// Runs the entries and releases of all lock streams of this member, in the transactions that a <see cref="WriteQueue"/> chooses. Each
/// write has already passed the limits of its user, and gets its own entry in the audit log. Thread-safe.
/// </summary>
/// <remarks>It uses the system's clock, because tests can stop the injected one.</remarks>
internal sealed class MergedWrites : IDisposable
{
    private const int MergedMax = 64;

    /// <summary>The longest list in an entry. Nested operations count for <c>--max-txn-ops</c>.</summary>
    private const int NestedOperationsMax = 2;
    private const int WaitMilliseconds = 4;

    private readonly Lock _lock = new();
    private readonly LoopSignal _signal = new();
    private readonly Dictionary<(uint Partition, CommandCaller? Caller), WriteQueue> _queues = [];
    private readonly Queue<(WriteQueue Queue, List<WriteBatch> Batches)> _taken = new();
    private readonly PartitionRouter _router;
    private readonly int _mergedMax;
    private readonly Timer _timer;
    private volatile bool _isTimerSet;

    public MergedWrites(PartitionRouter router, EtcdServiceOptions options)
    {
        (_router, _mergedMax) = (router, Math.Min(MergedMax, options.MaxTransactionOperations - NestedOperationsMax));
        using (ExecutionContext.SuppressFlow())
        {
            _timer = new Timer(_ => OnTimer());

            // The loop gets an empty context. Without any, it would keep that of the first stream that wakes it.
            _ = Task.Run(RunAsync);
        }
    }

    /// <summary>Adds a write, which ends later.</summary>
    /// <exception cref="Grpc.Core.RpcException">Its caller must sign in again.</exception>
    public void Add(QueuedWrite write)
    {
        write.Due = Stopwatch.GetTimestamp() + (WaitMilliseconds * Stopwatch.Frequency / 1000);
        var owner = (write.Step.Partition, write.Caller!.Identify());
        bool isNews;
        lock (_lock)
        {
            isNews = (_queues.TryGetValue(owner, out var queue) ? queue : _queues[owner] = new WriteQueue(_mergedMax)).Add(write);
        }

        if (isNews)
        {
            _signal.Set();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void OnTimer()
    {
        _isTimerSet = false;
        _signal.Set(canRunHere: true);
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await _signal.WaitAsync().ConfigureAwait(false);
            try
            {
                Pass();
            }
            catch (OutOfMemoryException)
            {
                // The loop must continue. A client repeats a write that gets no response.
                _timer.Change(WaitMilliseconds, Timeout.Infinite);
            }
        }
    }

    private void Pass()
    {
        var (now, due) = (Stopwatch.GetTimestamp(), long.MaxValue);
        lock (_lock)
        {
            _taken.EnsureCapacity(_taken.Count + _queues.Count);
            foreach (var (owner, queue) in _queues)
            {
                if (queue.Take(now) is { } batches)
                {
                    _taken.Enqueue((queue, batches));
                }

                due = Math.Min(due, queue.Due ?? due);
                _ = queue.IsEmpty && _queues.Remove(owner);
            }
        }

        while (_taken.TryDequeue(out var taken))
        {
            foreach (var batch in taken.Batches)
            {
                _ = CommitAsync(batch, taken.Queue);
            }
        }

        if (due != long.MaxValue && !_isTimerSet)
        {
            _isTimerSet = true;
            _timer.Change(Math.Max(1, (int)Math.Ceiling(Stopwatch.GetElapsedTime(now, due).TotalMilliseconds)), Timeout.Infinite);
        }
    }

    private async Task CommitAsync(WriteBatch batch, WriteQueue? queue)
    {
        try
        {
            var caller = batch.Writes[0].Caller!;
            if (batch.TryCompact() is { } compact && await _router.TryWriteAsync(compact, caller).ConfigureAwait(false) is { } result)
            {
                batch.Complete(result);
            }
            else
            {
                batch.Complete(await _router.TxnAsync(batch.CreateRequest(), caller).ConfigureAwait(false));
            }
        }
        catch (Exception failure)
        {
            // The callers of the writes handle it.
            foreach (var single in batch.FailOrSplit(failure is RefusedException refused ? EtcdErrors.Refuse(refused.Refusal) : failure))
            {
                _ = CommitAsync(single, queue: null);
            }
        }
        finally
        {
            OnEnded(queue);
        }
    }

    private void OnEnded(WriteQueue? queue)
    {
        bool hasWrites;
        lock (_lock)
        {
            queue?.OnEnded();
            hasWrites = queue?.Due is not null;
        }

        if (hasWrites)
        {
            _signal.Set();
        }
    }
}
