using System.Buffers;
using Coordination.Transport.Hosting;
using Coordination.Transport.Links;
using Coordination.Transport.Messages;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Transport.Snapshots;

/// <summary>
/// Sends one snapshot to one peer. Each attempt has a separate connection, so that a snapshot never delays heartbeats, and resumes where
/// the receiver stopped. Fails after several attempts in a row without progress.
/// </summary>
internal sealed class SnapshotSender(
    PeerTransportOptions options, MemberId peer, IReadOnlyList<Uri> urls, PeerCounters counters, TimeProvider time)
{
    private const int ResumeTimeoutFactor = 5;

    private long _reached = -1;
    private bool _isFurther;

    public async Task<SnapshotResult> SendAsync(SnapshotOffer offer, ISnapshotSource source, CancellationToken cancellation)
    {
        var reconnection = new Reconnection(options.ReconnectDelay, options.ReconnectDelayMax, time);
        var breaks = 0;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await AttemptAsync(urls[attempt % urls.Count], offer, source, cancellation).ConfigureAwait(false);
            }
            catch (RpcException broken) when (!cancellation.IsCancellationRequested)
            {
                breaks = _isFurther ? 1 : breaks + 1;
                _isFurther = false;
                if (breaks >= options.SnapshotBreaksMax || broken.StatusCode == StatusCode.FailedPrecondition)
                {
                    return new SnapshotResult(SnapshotOutcome.Failed, PeerFailure.Describe(broken));
                }
            }
            catch (RpcException canceled)
            {
                throw new OperationCanceledException(canceled.Message, canceled, cancellation);
            }

            await reconnection.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    private async Task<SnapshotResult> AttemptAsync(
        Uri url, SnapshotOffer offer, ISnapshotSource source, CancellationToken cancellation)
    {
        // The rest of a broken transfer can still occupy the link, so each further attempt has more time to connect.
        var connectTimeout = options.HandshakeTimeout * (_reached < 0 ? 1 : ResumeTimeoutFactor);
        using var channel = PeerChannels.OpenForSnapshot(options with { HandshakeTimeout = connectTimeout }, url);
        using var call = new PeerTransport.PeerTransportClient(channel)
            .SendSnapshot(Handshake.Greet(options, peer), cancellationToken: cancellation);
        await WriteAsync(call.RequestStream, new SnapshotPart { Header = Describe(offer) }, cancellation).ConfigureAwait(false);
        var answer = await ReadAsync(call.ResponseStream, cancellation).ConfigureAwait(false);
        if (answer.AnswerCase == SnapshotAnswer.AnswerOneofCase.Refusal)
        {
            return new SnapshotResult(SnapshotOutcome.Refused, answer.Refusal);
        }

        if (answer.AnswerCase != SnapshotAnswer.AnswerOneofCase.ResumeAt || answer.ResumeAt > (ulong)offer.TotalBytes)
        {
            throw Unexpected(answer);
        }

        var resumeAt = (long)answer.ResumeAt;
        _isFurther = resumeAt > _reached;
        _reached = Math.Max(_reached, resumeAt);
        await SendChunksAsync(call.RequestStream, resumeAt, offer.TotalBytes, source, cancellation).ConfigureAwait(false);
        answer = await ReadAsync(call.ResponseStream, cancellation).ConfigureAwait(false);
        return answer.AnswerCase == SnapshotAnswer.AnswerOneofCase.Complete && answer.Complete == (ulong)offer.TotalBytes
            ? SnapshotResult.Delivered
            : throw Unexpected(answer);
    }

    private async Task SendChunksAsync(
        IClientStreamWriter<SnapshotPart> stream, long offset, long total, ISnapshotSource source, CancellationToken cancellation)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(options.SnapshotChunkBytes);
        try
        {
            while (offset < total)
            {
                var data = buffer.AsMemory(0, (int)Math.Min(options.SnapshotChunkBytes, total - offset));
                await source.ReadAsync(offset, data, cancellation).ConfigureAwait(false);
                var chunk = new SnapshotChunk
                {
                    Offset = (ulong)offset,
                    Data = UnsafeByteOperations.UnsafeWrap(data),
                    Crc32C = Crc32C.Compute(data.Span),
                };
                await WriteAsync(stream, new SnapshotPart { Chunk = chunk }, cancellation).ConfigureAwait(false);
                counters.OtherSent(data.Length);
                offset += data.Length;
            }

            await stream.CompleteAsync().ConfigureAwait(false);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>
    /// Writes to the stream. Failures of the connection become an <see cref="RpcException"/>, so that they differ from those of the source.
    /// </summary>
    private static async Task WriteAsync(
        IClientStreamWriter<SnapshotPart> stream, SnapshotPart part, CancellationToken cancellation)
    {
        try
        {
            await stream.WriteAsync(part, cancellation).ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is IOException or HttpRequestException or InvalidOperationException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, broken.Message, broken));
        }
    }

    private static SnapshotHeader Describe(SnapshotOffer offer)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessageBatchWriter(bytes);
        writer.Begin();
        writer.Write(offer.Partition, offer.Announcement);
        return new SnapshotHeader
        {
            Announcement = new MessageBatch
            {
                Messages = UnsafeByteOperations.UnsafeWrap(bytes.WrittenMemory),
                Crc32C = Crc32C.Compute(bytes.WrittenSpan),
            },
            TotalBytes = (ulong)offer.TotalBytes,
            Identity = UnsafeByteOperations.UnsafeWrap(offer.Identity),
        };
    }

    private static async Task<SnapshotAnswer> ReadAsync(IAsyncStreamReader<SnapshotAnswer> stream, CancellationToken cancellation) =>
        await stream.MoveNext(cancellation).ConfigureAwait(false)
            ? stream.Current
            : throw new RpcException(new Status(StatusCode.Internal, "The receiver of a snapshot ended the stream without an answer."));

    private static RpcException Unexpected(SnapshotAnswer answer) =>
        new(new Status(StatusCode.Internal, $"The receiver of a snapshot sent an unexpected response: {answer}."));
}
