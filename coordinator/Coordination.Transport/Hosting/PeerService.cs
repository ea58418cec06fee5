using Coordination.Transport.Forwarding;
using Coordination.Transport.Links;
using Coordination.Transport.Messages;
using Coordination.Transport.Snapshots;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Coordination.Transport.Hosting;

/// <summary>
/// The gRPC service of the peer port. Each call begins with the handshake, and ends at the latest when the <see cref="PeerNetwork"/> is
/// disposed.
/// </summary>
internal sealed class PeerService(PeerNetwork network, ILogger<PeerService> logger)
{
    private readonly InboundStreams _messages = new();
    private readonly InboundStreams _forwards = new();
    private readonly InboundStreams _urgent = new();
    private readonly SnapshotTurns _snapshots = new();

    public async Task<MessagesEnd> ReceiveMessagesAsync(IAsyncStreamReader<MessageBatch> requestStream, ServerCallContext context)
    {
        await ServeAsync(context, (sender, ending) => _messages.ServeAsync(
            sender,
            stream => MessageReception.RunAsync(
                network.Receiver, sender, network.FindCounters(sender), requestStream, stream.Ending),
            ending)).ConfigureAwait(false);
        return new MessagesEnd();
    }

    public Task<PingResponse> PingAsync(PingRequest request, ServerCallContext context) =>
        network.AnswerPingAsync(network.Check(context.RequestHeaders), request);

    public Task ForwardAsync(
        IAsyncStreamReader<RequestBatch> requestStream, IServerStreamWriter<AnswerBatch> responseStream, ServerCallContext context) =>
        AnswerAsync(_forwards, requestStream, responseStream, context);

    public Task ForwardUrgentAsync(
        IAsyncStreamReader<RequestBatch> requestStream, IServerStreamWriter<AnswerBatch> responseStream, ServerCallContext context) =>
        AnswerAsync(_urgent, requestStream, responseStream, context);

    public Task ReceiveSnapshotAsync(
        IAsyncStreamReader<SnapshotPart> requestStream, IServerStreamWriter<SnapshotAnswer> responseStream, ServerCallContext context) =>
        ServeAsync(context, (sender, cancellation) => SnapshotReception.RunAsync(
            network.Receiver, _snapshots, sender, network.FindCounters(sender), requestStream, responseStream, cancellation));

    private Task AnswerAsync(
        InboundStreams streams, IAsyncStreamReader<RequestBatch> requests, IServerStreamWriter<AnswerBatch> answers,
        ServerCallContext context) =>
        ServeAsync(context, (sender, ending) => streams.ServeAsync(
            sender,
            async stream =>
            {
                using var reception = new ForwardReception(
                    network.Receiver, sender, network.FindCounters(sender), network.Options.ForwardedWorkMax);
                await reception.RunAsync(requests, answers, stream.Ending).ConfigureAwait(false);
            },
            ending));

    private async Task ServeAsync(ServerCallContext context, Func<MemberId, CancellationToken, Task> serve)
    {
        var sender = network.Check(context.RequestHeaders);
        var removed = network.FindStopping(sender);
        await context.WriteResponseHeadersAsync(Handshake.Welcome(network.Options)).ConfigureAwait(false);
        network.OnPeerConnected(sender);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, network.Stopping, removed);
        try
        {
            await serve(sender, ending.Token).ConfigureAwait(false);
        }
        catch (FormatException unreadable)
        {
            PeerLog.Unreadable(logger, sender, unreadable.Message);
            network.FindCounters(sender)?.ReceiveFailed();
            throw new RpcException(new Status(StatusCode.DataLoss, unreadable.Message));
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException)
        {
            // The peer disconnected, this side ended the stream, or the receiver could not write to its disk. In the last case the peer
            // gets the reason.
            var reason = network.Stopping.IsCancellationRequested ? "it is stopping" : ended.Message;
            throw new RpcException(new Status(StatusCode.Unavailable, $"Member {network.Options.Member} ended the stream: {reason}"));
        }
    }
}
