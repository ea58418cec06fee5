using System.Buffers;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Coordination.Raft.Identity;
using Coordination.Transport.Links;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Transport.Forwarding;

/// <summary>
/// Serves the requests that a peer forwards on one stream. The number of concurrent requests is limited; at the limit the stream is not
/// read, and the peer's own limit holds further requests back.
/// </summary>
internal sealed class ForwardReception(IPeerReceiver receiver, MemberId sender, PeerCounters? counters, int workMax) : IDisposable
{
    private const int UnwrittenAnswersMax = 256;
    private const int BatchBytesMax = 256 * 1024;

    private readonly SemaphoreSlim _places = new(workMax, workMax);

    /// <summary>A waiting writer continues on the thread that adds an answer, which saves changes between threads.</summary>
    private readonly Channel<NumberedAnswer> _answers = Channel.CreateBounded<NumberedAnswer>(
        new BoundedChannelOptions(UnwrittenAnswersMax) { SingleReader = true, AllowSynchronousContinuations = true });

    /// <summary>Serves requests until the stream ends. When this completes, no request is pending.</summary>
    public async Task RunAsync(
        IAsyncStreamReader<RequestBatch> requests, IAsyncStreamWriter<AnswerBatch> answers, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            await StreamTasks.UntilFirstEndsAsync(
                ending, ReadAsync(requests, ending.Token), WriteAsync(answers, ending.Token)).ConfigureAwait(false);
        }
        finally
        {
            // Taking all places waits for the end of all requests.
            for (var i = 0; i < workMax; i++)
            {
                await _places.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    public void Dispose() => _places.Dispose();

    private async Task ReadAsync(IAsyncStreamReader<RequestBatch> requests, CancellationToken cancellation)
    {
        while (await requests.MoveNext(cancellation).ConfigureAwait(false))
        {
            var bytes = 0;
            foreach (var request in requests.Current.Requests)
            {
                bytes += request.Payload.Length;
                if (request.Kind > byte.MaxValue)
                {
                    throw new FormatException($"There is no request of kind {request.Kind}.");
                }

                await _places.WaitAsync(cancellation).ConfigureAwait(false);
                BeginAnswer(request, cancellation);
            }

            counters?.OtherReceived(bytes);
        }
    }

    private void BeginAnswer(NumberedRequest request, CancellationToken cancellation)
    {
        try
        {
            receiver.BeginBatch();
        }
        catch
        {
            // The end of the stream waits for all places.
            _places.Release();
            throw;
        }

        try
        {
            _ = AnswerAsync(request, cancellation);
        }
        finally
        {
            receiver.EndBatch();
        }
    }

    /// <summary>Serves a request. Never throws: a failure ends the stream.</summary>
    private async Task AnswerAsync(NumberedRequest numbered, CancellationToken cancellation)
    {
        try
        {
            var request = new ForwardRequest(
                new PartitionId(numbered.Partition), (byte)numbered.Kind, numbered.Payload.Memory);
            var answer = await receiver.AnswerAsync(sender, request, cancellation).ConfigureAwait(false);
            var message = new NumberedAnswer
            {
                Number = numbered.Number,
                Failure = answer.Failure,
                Payload = UnsafeByteOperations.UnsafeWrap(answer.Payload),
            };
            await _answers.Writer.WriteAsync(message, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            // The outcome is unknown. The writer rethrows the failure, which ends the stream, and the peer reports an unknown outcome.
            _answers.Writer.TryComplete(failure);
        }
        finally
        {
            _places.Release();
        }
    }

    private async Task WriteAsync(IAsyncStreamWriter<AnswerBatch> answers, CancellationToken cancellation)
    {
        while (await _answers.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false))
        {
            if (ThreadPool.PendingWorkItemCount > 0)
            {
                // On a busy machine, answers that are added until another thread starts join the batch.
                await Task.Yield();
            }

            var batch = new AnswerBatch();
            var bytes = 0;
            while (bytes < BatchBytesMax && _answers.Reader.TryRead(out var answer))
            {
                batch.Answers.Add(answer);
                bytes += answer.Payload.Length;
            }

            await answers.WriteAsync(batch, cancellation).ConfigureAwait(false);
            counters?.OtherSent(bytes);
            for (var i = 0; i < batch.Answers.Count; i++)
            {
                if (MemoryMarshal.TryGetMemoryManager<byte, MemoryManager<byte>>(batch.Answers[i].Payload.Memory, out var owner))
                {
                    ((IDisposable)owner).Dispose();
                }
            }
        }
    }
}
