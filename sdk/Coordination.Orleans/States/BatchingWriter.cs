using System.Diagnostics;

namespace Coordination.Orleans;

/// <summary>
/// Sends the writes of states that share a partition. A write is sent immediately if no request is pending. Writes that arrive during a
/// request are sent together after it, in one transaction with the conditions of all. If that transaction does not succeed, each write is
/// sent alone, and so gets its own result. Grains call it from any thread.
/// </summary>
internal sealed class BatchingWriter(StateTransactions transactions)
{
    /// <summary>Stores accept 128 conditions in a transaction by default, a write has up to two, and the fence is one.</summary>
    private const int WritesMax = 63;

    /// <summary>The limit for the keys and values of a batch. A larger write is sent alone.</summary>
    private const int BytesMax = 128 * 1024;

    /// <summary>The longest time that writes wait for the previous request, so that a slow request does not delay all grains.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(10);

    /// <summary>The time without batches after the store has refused one, for example because it spans partitions.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    /// <summary>Holds at most the writes of <see cref="WaitMax"/>.</summary>
    private readonly Queue<WaitingWrite> _waiting = new();
    private bool _isSending;
    private long? _refusedAt;

    /// <summary>Writes a key if it has the expected revision. Returns the new revision; null if a condition does not hold.</summary>
    public Task<long?> TryPutAsync(ConditionalPut put, CancellationToken cancellationToken)
    {
        bool isFirst;
        lock (_lock)
        {
            var isPaused = _refusedAt is { } refusedAt && Stopwatch.GetElapsedTime(refusedAt) < PauseAfterRefusal;
            if (_isSending && !isPaused)
            {
                var write = new WaitingWrite(put, cancellationToken);
                _waiting.Enqueue(write);
                return write.Task.WaitAsync(cancellationToken);
            }

            (isFirst, _isSending) = (!_isSending, true);
        }

        var sending = transactions.CommitAsync([put], cancellationToken);
        if (isFirst)
        {
            // Batches belong neither to the trace nor to the request context of this caller.
            using (ExecutionContext.SuppressFlow())
            {
                _ = SendWaitingAsync(sending);
            }
        }

        return sending;
    }

    private async Task SendWaitingAsync(Task previous)
    {
        await previous.WaitAsync(WaitMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        while (TakeBatch() is ({ Count: > 0 } batch, var hasMore))
        {
            var sending = SendAsync(batch);
            if (!hasMore)
            {
                await sending.WaitAsync(WaitMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Removes the next batch from the queue. After an empty one, the next write is sent immediately.</summary>
    private (List<WaitingWrite> Batch, bool HasMore) TakeBatch()
    {
        List<WaitingWrite> batch = [];
        var bytes = 0L;
        lock (_lock)
        {
            while (batch.Count < WritesMax && _waiting.TryPeek(out var next))
            {
                // A transaction cannot write a key twice.
                bytes += next.Put.Key.Bytes.Length + next.Put.Value.Bytes.Length;
                if (batch.Count > 0 && (bytes > BytesMax || batch.Exists(write => write.Put.Key == next.Put.Key)))
                {
                    break;
                }

                if (!_waiting.Dequeue().CancellationToken.IsCancellationRequested)
                {
                    batch.Add(next);
                }
            }

            _isSending = batch.Count > 0;
            return (batch, _waiting.Count > 0);
        }
    }

    private async Task SendAsync(List<WaitingWrite> batch)
    {
        try
        {
            if (batch.Count > 1 && await transactions.CommitAsync([.. batch.Select(static write => write.Put)], CancellationToken.None)
                .ConfigureAwait(false) is { } revision)
            {
                batch.ForEach(write => write.SetResult(revision));
                return;
            }
        }
        catch (RequestRefusedException)
        {
            lock (_lock)
            {
                _refusedAt = Stopwatch.GetTimestamp();
            }
        }
        catch (Exception failure)
        {
            // An outage, an unknown outcome, or a disposed client. The callers get the exception.
            batch.ForEach(write => write.SetException(failure));
            return;
        }

        await Task.WhenAll(batch.Select(SendAloneAsync)).ConfigureAwait(false);
    }

    private async Task SendAloneAsync(WaitingWrite write)
    {
        try
        {
            write.SetResult(await transactions.CommitAsync([write.Put], write.CancellationToken).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            // The caller gets the exception.
            write.SetException(failure);
        }
    }

    private sealed class WaitingWrite(ConditionalPut put, CancellationToken cancellationToken)
        : TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public ConditionalPut Put => put;

        public CancellationToken CancellationToken => cancellationToken;
    }
}
