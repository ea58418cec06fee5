using System.Buffers;
using System.Net.WebSockets;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Locking;

/// <summary>
/// The messages of a session on a WebSocket, in the form of gRPC's streams. An idle socket holds no buffer. For one reader and one writer.
/// </summary>
/// <param name="socket">The socket.</param>
/// <param name="counters">Counts the bytes.</param>
/// <param name="time">The clock of the timeouts.</param>
internal sealed class SessionSocket(WebSocket socket, MethodCounters? counters, TimeProvider time)
    : IAsyncStreamReader<LockStreamRequest>, IServerStreamWriter<LockStreamResponse>
{
    /// <summary>Has room for the token of a service account.</summary>
    public const int HelloBytesMax = 16 << 10;

    /// <summary>The largest request of the .NET client, with a tag and a length for each operation.</summary>
    public const int RequestBytesMax = LockStreamClient.OperationsMax * (LockStreamClient.OperationBytesMax + 3);

    public static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Clients send a ping every few seconds. Without this limit, a machine that has vanished would keep its session.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    private const int FirstBufferBytes = 2048;
    private const int CloseFrameWaitMilliseconds = 1000;

    private readonly Ticket? _call = Ticket.Current;
    private bool _isHelloPending;

    public LockStreamRequest Current { get; private set; } = new();

    public WriteOptions? WriteOptions { get; set; }

    /// <summary>Reads the first message. The next <see cref="MoveNext"/> returns it again, without its credentials.</summary>
    /// <exception cref="RpcException">The message is late, too large or no hello.</exception>
    public async Task<SessionHello> ReadHelloAsync(CancellationToken cancellationToken)
    {
        Current = await ReceiveAsync(HelloBytesMax, HelloTimeout, cancellationToken).ConfigureAwait(false);
        var hello = Current.Hello ?? throw Refuse(StatusCode.InvalidArgument, "a session must begin with a hello");
        (Current.Hello, _isHelloPending) = (new SessionHello(), true);
        return hello;
    }

    /// <summary>Reads a request. A client that closes the socket has left, so this never returns false.</summary>
    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        Current = _isHelloPending ? Current : await ReceiveAsync(RequestBytesMax, RequestTimeout, cancellationToken).ConfigureAwait(false);
        _isHelloPending = false;
        return true;
    }

    public Task WriteAsync(LockStreamResponse message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(LockStreamResponse message, CancellationToken cancellationToken)
    {
        var length = message.CalculateSize();
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        message.WriteTo(buffer.AsSpan(0, length));
        counters?.OnSentBytes(length);
        var sending = socket.SendAsync(buffer.AsMemory(0, length), WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);
        try
        {
            await (sending.IsCompleted ? sending : new(sending.AsTask().WaitAsync(cancellationToken))).ConfigureAwait(false);
        }
        catch (WebSocketException)
        {
            throw EtcdErrors.Refuse(EtcdErrors.Canceled);
        }

        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Sends the status and a close frame, unless the client has left or does not read.</summary>
    public async Task EndAsync(Status status)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(CloseFrameWaitMilliseconds), time);
        try
        {
            await WriteAsync(new() { End = new() { Code = (int)status.StatusCode, Message = status.Detail } }, limit.Token)
                .ConfigureAwait(false);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, limit.Token).ConfigureAwait(false);
        }
        catch (Exception gone) when (
            gone is RpcException or WebSocketException or OperationCanceledException or IOException or ObjectDisposedException)
        {
            // The client notices the end of the connection instead.
        }
    }

    private static RpcException Refuse(StatusCode code, string reason) => EtcdErrors.Refuse(new Status(code, $"coordination: {reason}"));

    /// <summary>A cancelled read would abort the socket before the status is sent. So the read is abandoned instead.</summary>
    private async Task<LockStreamRequest> ReceiveAsync(int bytesMax, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var reading = ReadMessageAsync(bytesMax);
        try
        {
            return await reading.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw Refuse(StatusCode.DeadlineExceeded, $"no complete message has arrived for {timeout.TotalSeconds} s");
        }
        catch (WebSocketException)
        {
            throw EtcdErrors.Refuse(EtcdErrors.Canceled);
        }
        catch (RefusedException refused)
        {
            throw EtcdErrors.Refuse(refused.Refusal);
        }
        finally
        {
            _ = reading.IsCompleted ? null : IgnoreAsync(reading);
        }

        static async Task IgnoreAsync(Task abandoned) => await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<LockStreamRequest> ReadMessageAsync(int bytesMax)
    {
        var part = await socket.ReceiveAsync(Memory<byte>.Empty, CancellationToken.None).ConfigureAwait(false);
        var (buffer, length) = (ArrayPool<byte>.Shared.Rent(FirstBufferBytes), 0);
        try
        {
            while (part is { MessageType: WebSocketMessageType.Binary, EndOfMessage: false } && length <= bytesMax)
            {
                buffer = length < buffer.Length ? buffer : Grow(buffer);
                part = await socket.ReceiveAsync(buffer.AsMemory(length), CancellationToken.None).ConfigureAwait(false);
                length += part.Count;
            }

            return part.MessageType switch
            {
                WebSocketMessageType.Close => throw EtcdErrors.Refuse(EtcdErrors.Canceled),
                WebSocketMessageType.Text => throw Refuse(StatusCode.InvalidArgument, "a session has only binary messages"),
                _ when length > bytesMax => throw Refuse(StatusCode.ResourceExhausted, $"this message can have up to {bytesMax} bytes"),
                _ => Parse(new ReadOnlySequence<byte>(buffer, 0, length)),
            };
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private byte[] Grow(byte[] full)
    {
        _call?.HoldRequest(2L * full.Length);
        var larger = ArrayPool<byte>.Shared.Rent(2 * full.Length);
        full.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(full);
        return larger;
    }

    private LockStreamRequest Parse(in ReadOnlySequence<byte> message)
    {
        counters?.OnReceivedBytes((int)message.Length);
        _call?.HoldMessage(LockStreamRequest.Parser, message);
        try
        {
            return LockStreamRequest.Parser.ParseFrom(message);
        }
        catch (InvalidProtocolBufferException damage)
        {
            throw Refuse(StatusCode.InvalidArgument, $"a message is no LockStreamRequest: {damage.Message}");
        }
    }
}
