using System.Threading.Channels;
using Coordination.Transport.Links;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Transport.Forwarding;

/// <summary>
/// The forwarded requests of one stream to a peer. Requests have numbers, and responses come in any order. Any thread can send; <see
/// cref="RunAsync"/> writes and reads the stream. A request counts against the limits until its response arrives, or until it was sent and
/// its caller has stopped waiting.
/// </summary>
internal sealed class ForwardSession(PeerTransportOptions options, IPeerReceiver receiver, PeerCounters counters, TimeProvider time)
{
    /// <summary>The size in bytes at which a batch is sent.</summary>
    private const int BatchBytesMax = 256 * 1024;

    private readonly Lock _gate = new();

    /// <summary>The pending requests by number; null after the stream has ended.</summary>
    private Dictionary<ulong, PendingForward>? _pending = [];

    /// <summary>A waiting writer continues on the thread that adds a request, which saves changes between threads.</summary>
    private readonly Channel<PendingForward> _unsent = Channel.CreateUnbounded<PendingForward>(
        new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = true });

    private ulong _lastNumber;
    private long _bytes;

    public int Pending
    {
        get
        {
            lock (_gate)
            {
                return _pending?.Count ?? 0;
            }
        }
    }

    /// <summary>Sends a request and waits for its result.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled; the request may still be executed.</exception>
    public Task<ForwardResult> SendAsync(ForwardRequest request, CancellationToken cancellation)
    {
        PendingForward pending;
        lock (_gate)
        {
            if (_pending is null || _pending.Count >= options.ForwardsMax
                || (_pending.Count > 0 && _bytes + request.Payload.Length > options.ForwardBytesMax))
            {
                return Task.FromResult(ForwardResult.NotSent);
            }

            pending = new PendingForward(++_lastNumber, request, time.GetTimestamp());
            _pending.Add(pending.Number, pending);
            _bytes += request.Payload.Length;
        }

        try
        {
            _unsent.Writer.TryWrite(pending);
        }
        catch
        {
            // Nobody else would remove a request that is not in the channel.
            lock (_gate)
            {
                RemoveLocked(pending.Number);
            }

            throw;
        }

        return cancellation.CanBeCanceled ? WaitAsync(pending, cancellation) : pending.Completion.Task;
    }

    /// <summary>Writes requests and reads answers until either side of the stream ends.</summary>
    public async Task RunAsync(
        IAsyncStreamWriter<RequestBatch> requests, IAsyncStreamReader<AnswerBatch> answers, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await StreamTasks.UntilFirstEndsAsync(
            ending, WriteAsync(requests, ending.Token), ReadAsync(answers, ending.Token)).ConfigureAwait(false);
    }

    /// <summary>Completes all requests after the stream has ended, and rejects new ones.</summary>
    public void End()
    {
        // This allocates nothing, because a failure would leave callers waiting.
        Dictionary<ulong, PendingForward>? ended;
        lock (_gate)
        {
            ended = _pending;
            _pending = null;
        }

        if (ended is null)
        {
            return;
        }

        foreach (var (_, pending) in ended)
        {
            try
            {
                pending.Completion.TrySetResult(pending.IsSent ? ForwardResult.Unknown : ForwardResult.NotSent);
            }
            catch (OutOfMemoryException)
            {
                // There was no memory to continue this caller on another thread. The others still need their results.
            }
        }
    }

    private async Task<ForwardResult> WaitAsync(PendingForward pending, CancellationToken cancellation)
    {
        try
        {
            return await pending.Completion.Task.WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            Abandon(pending);
            throw;
        }
    }

    private void Abandon(PendingForward pending)
    {
        lock (_gate)
        {
            // A request that was not sent keeps its place until the writer removes it from the channel. Otherwise callers that cancel
            // repeatedly would fill the channel without a limit.
            pending.IsAbandoned = true;
            if (pending.IsSent)
            {
                RemoveLocked(pending.Number);
            }
        }
    }

    private async Task WriteAsync(IAsyncStreamWriter<RequestBatch> stream, CancellationToken cancellation)
    {
        while (await _unsent.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false))
        {
            if (ThreadPool.PendingWorkItemCount > 0)
            {
                // On a busy machine, requests that are added until another thread starts join the batch.
                await Task.Yield();
            }

            var batch = new RequestBatch();
            var bytes = 0;
            while (bytes < BatchBytesMax && _unsent.Reader.TryRead(out var pending))
            {
                if (TryBegin(pending))
                {
                    batch.Requests.Add(pending.ToMessage());
                    bytes += pending.Request.Payload.Length;
                }
            }

            if (batch.Requests.Count > 0)
            {
                await stream.WriteAsync(batch, cancellation).ConfigureAwait(false);
                counters.OtherSent(bytes);
            }
        }
    }

    private bool TryBegin(PendingForward pending)
    {
        lock (_gate)
        {
            if (!pending.IsAbandoned && time.GetElapsedTime(pending.AddedAt) <= options.ForwardWaitMax)
            {
                // Set this before the write, because a failed write may have reached the peer.
                pending.IsSent = true;
                return true;
            }
        }

        // It stays pending until it has its result, so that the end of the stream completes it if this fails.
        pending.Completion.TrySetResult(ForwardResult.NotSent);
        lock (_gate)
        {
            RemoveLocked(pending.Number);
            return false;
        }
    }

    private async Task ReadAsync(IAsyncStreamReader<AnswerBatch> stream, CancellationToken cancellation)
    {
        while (await stream.MoveNext(cancellation).ConfigureAwait(false))
        {
            counters.OtherReceived(Complete(stream.Current));
        }
    }

    /// <summary>Completes the requests with these answers, and returns the size of the answers.</summary>
    private int Complete(AnswerBatch batch)
    {
        var bytes = 0;
        receiver.BeginBatch();
        try
        {
            foreach (var answer in batch.Answers)
            {
                bytes += answer.Payload.Length;
                Complete(answer);
            }

            return bytes;
        }
        finally
        {
            receiver.EndBatch();
        }
    }

    private void Complete(NumberedAnswer answer)
    {
        PendingForward? pending;
        lock (_gate)
        {
            pending = RemoveLocked(answer.Number);
        }

        pending?.Completion.TrySetResult(ForwardResult.Answered(new ForwardAnswer(answer.Failure, answer.Payload.Memory)));
    }

    private PendingForward? RemoveLocked(ulong number)
    {
        PendingForward? pending = null;
        if (_pending?.Remove(number, out pending) == true)
        {
            _bytes -= pending!.Request.Payload.Length;
        }

        return pending;
    }

    /// <summary>A pending request.</summary>
    private sealed class PendingForward(ulong number, ForwardRequest request, long addedAt)
    {
        public ulong Number => number;

        public ForwardRequest Request => request;

        public long AddedAt => addedAt;

        public TaskCompletionSource<ForwardResult> Completion { get; } =
            new(request.AllowSynchronousContinuations ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsSent { get; set; }

        public bool IsAbandoned { get; set; }

        public NumberedRequest ToMessage() => new()
        {
            Number = number,
            Partition = request.Partition.Value,
            Kind = request.Kind,
            Payload = UnsafeByteOperations.UnsafeWrap(request.Payload),
        };
    }
}
