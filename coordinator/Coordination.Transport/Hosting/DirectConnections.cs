using System.Net.Sockets;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Links;
using Coordination.Transport.Messages;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Coordination.Transport.Hosting;

/// <summary>
/// Receives the direct connections of peers. Those for messages have their own threads, which read the batches and deliver their messages.
/// If the port could not pass on the socket, the thread pool does that.
/// </summary>
internal sealed class DirectConnections(PeerNetwork network, TimeProvider time, ILogger logger)
{
    /// <summary>The size of the receive buffer. A small frame arrives with one system call.</summary>
    private const int BufferBytes = 16 * 1024;

    private readonly InboundStreams _messages = new();
    private readonly InboundStreams _forwards = new();
    private readonly RepeatedLosses _losses = new(time);

    /// <summary>Takes over a new connection if it begins with the greeting of a member. Otherwise nothing is read from it.</summary>
    public bool TryAccept(ConnectionContext connection)
    {
        if (!DirectGreeting.IsNext(connection.Transport.Input))
        {
            return false;
        }

        _ = ServeAsync(connection);
        return true;
    }

    /// <summary>
    /// Takes over a socket if it has received the greeting of a member. Blocking reads from a socket need no other thread.
    /// </summary>
    public bool TryAccept(Socket socket)
    {
        try
        {
            if (!DirectGreeting.IsNext(socket))
            {
                return false;
            }

            _ = ServeAsync(socket);
            return true;
        }
        catch (SocketException)
        {
            // The peer has disconnected. The next reader finds that out, too.
            return false;
        }
    }

    /// <inheritdoc cref="PeerNetwork.AcceptMessages"/>
    public void AcceptMessages(NetworkStream connection, Stream secured) => _ = ServeAsync(connection, secured);

    /// <inheritdoc cref="PeerNetwork.PollCongestion"/>
    public bool PollCongestion(MemberId sender) => _messages.Find(sender)?.Frames.PollCongestion() == true;

    /// <inheritdoc cref="PeerNetwork.PollSlowInput"/>
    public bool PollSlowInput(MemberId sender) =>
        (_messages.Find(sender)?.Frames.PollSlowFrames() == true) | (_forwards.Find(sender)?.Frames.PollSlowFrames() == true)
        | _losses.Continue(sender);

    /// <summary>Returns the sum of <see cref="FrameCounts.PartialBytes"/> for the connections of a peer.</summary>
    public long CountPartialBytes(MemberId sender) =>
        (_messages.Find(sender)?.Frames.PartialBytes ?? 0) + (_forwards.Find(sender)?.Frames.PartialBytes ?? 0);

    /// <inheritdoc cref="PeerNetwork.ReplaceBlockedThreads"/>
    public void ReplaceBlockedThreads()
    {
        foreach (var stream in _messages.All)
        {
            stream.Thread?.ReplaceIfBlocked();
        }
    }

    /// <summary>Ends the connections of a peer on which frames are missing, and returns the answer to its ping.</summary>
    public async Task<PingResponse> CheckAsync(MemberId sender, PingRequest ping)
    {
        var messages = _messages.Find(sender);
        var forwards = _forwards.Find(sender);
        var hasClosed = false;
        return new PingResponse
        {
            HasLostFrames =
                await HasLostAsync(messages, ping.HasMessageFrames ? ping.MessageFrames : null, ping.MessageBytes).ConfigureAwait(false)
                | await HasLostAsync(forwards, ping.HasRequestFrames ? ping.RequestFrames : null, ping.RequestBytes).ConfigureAwait(false),
            AnswerFrames = forwards?.Frames.Written ?? 0,
            AnswerBytes = forwards?.Frames.BytesWritten ?? 0,
        };

        async Task<bool> HasLostAsync(InboundStream? stream, long? written, long bytes)
        {
            if (stream is null)
            {
                // The peer does not know yet that this side has closed the connection.
                return written is not null;
            }

            if (!stream.Frames.HasLost(written, bytes))
            {
                return false;
            }

            if (!hasClosed)
            {
                // Both connections can lose frames in the same accident.
                hasClosed = true;
                _losses.OnLoss(sender);
            }

            PeerLog.LostBytes(logger, sender);
            network.FindCounters(sender)?.ReceiveFailed();
            await stream.EndAsync().ConfigureAwait(false);
            return true;
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var connection = new NetworkStream(socket, ownsSocket: true);
        await ServeAsync(connection, secured: null).ConfigureAwait(false);
    }

    private async Task ServeAsync(NetworkStream connection, Stream? secured)
    {
        using var stream = secured ?? connection;
        using var input = new BufferedStream(stream, BufferBytes);
        DirectGreeting greeting = default;
        await EndQuietlyAsync(() =>
        {
            greeting = DirectGreeting.Read(stream);
            network.Check(greeting);

            // Forwarded requests are read on the thread pool, which a secured stream would block.
            return greeting.Purpose == DirectPurpose.Messages ? ServeAsync(_messages, greeting.From, ReceiveOnThreadAsync)
                : secured is not null ? Task.CompletedTask
                : ServeAsync(_forwards, greeting.From, inbound =>
                {
                    stream.WriteByte(DirectGreeting.Accepted);
                    return AnswerAsync(greeting.From, input, stream, inbound);
                });
        }).ConfigureAwait(false);

        async Task ReceiveOnThreadAsync(InboundStream inbound)
        {
            using var ended = inbound.Ending.UnsafeRegister(static stream => ((Stream)stream!).Dispose(), connection);
            stream.WriteByte(DirectGreeting.Accepted);
            inbound.Thread = new ReceivingThread(
                () => DirectFrames.Read(input, network.Options.ReceiveBytesMax, inbound.Frames), batch => Deliver(greeting.From, batch));
            await inbound.Thread.RunAsync().ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(ConnectionContext connection)
    {
        try
        {
            await EndQuietlyAsync(async () =>
            {
                using var late = CancellationTokenSource.CreateLinkedTokenSource(network.Stopping);
                late.CancelAfter(network.Options.HandshakeTimeout);
                if (await DirectGreeting.ReadAsync(connection.Transport.Input, late.Token).ConfigureAwait(false) is { } greeting)
                {
                    network.Check(greeting);
                    var (input, output) = (connection.Transport.Input.AsStream(), connection.Transport.Output.AsStream());
                    var areMessages = greeting.Purpose == DirectPurpose.Messages;
                    await ServeAsync(areMessages ? _messages : _forwards, greeting.From, async inbound =>
                    {
                        await output.WriteAsync(new[] { DirectGreeting.Accepted }, late.Token).ConfigureAwait(false);
                        await (areMessages
                            ? ReceiveAsync(greeting.From, () => DirectFrames.ReadAsync(
                                input, network.Options.ReceiveBytesMax, inbound.Frames, inbound.Ending))
                            : AnswerAsync(greeting.From, input, output, inbound)).ConfigureAwait(false);
                    }).ConfigureAwait(false);
                }
            }).ConfigureAwait(false);
        }
        finally
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task EndQuietlyAsync(Func<Task> serve)
    {
        try
        {
            await serve().ConfigureAwait(false);
        }
        catch (Exception ended) when (IsEnd(ended))
        {
            // The peer disconnected or was refused, or this side ended the connection. The peer gets the reason from its calls.
        }
    }

    private static bool IsEnd(Exception failure) =>
        failure is OperationCanceledException or IOException or ObjectDisposedException or RpcException;

    private async Task ServeAsync(InboundStreams streams, MemberId sender, Func<InboundStream, Task> serve)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(network.Stopping, network.FindStopping(sender));
        try
        {
            await streams.ServeAsync(sender, serve, ending.Token).ConfigureAwait(false);
        }
        catch (FormatException unreadable)
        {
            PeerLog.Unreadable(logger, sender, unreadable.Message);
            network.FindCounters(sender)?.ReceiveFailed();
        }
        catch (Exception failure) when (!IsEnd(failure))
        {
            PeerLog.Failed(logger, failure, sender);
        }
    }

    private async Task ReceiveAsync(MemberId sender, Func<ValueTask<byte[]?>> read)
    {
        while (await read().ConfigureAwait(false) is { } batch)
        {
            Deliver(sender, batch);
        }
    }

    private void Deliver(MemberId sender, byte[] batch)
    {
        var count = MessageReception.Deliver(network.Receiver, sender, batch);
        network.FindCounters(sender)?.Received(count, batch.Length);
    }

    /// <summary>Executes the requests that a member forwards.</summary>
    private async Task AnswerAsync(MemberId sender, Stream input, Stream output, InboundStream inbound)
    {
        using var reception = new ForwardReception(
            network.Receiver, sender, network.FindCounters(sender), network.Options.ForwardedWorkMax);
        await reception.RunAsync(
            new FramedReader<RequestBatch>(input, RequestBatch.Parser, network.Options.ReceiveBytesMax, inbound.Frames),
            new FramedWriter<AnswerBatch>(output, inbound.Frames),
            inbound.Ending).ConfigureAwait(false);
    }
}
