using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.WebSockets;
using Coordination.Certificates;
using Google.Protobuf;
using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Carries a session on a WebSocket. Its own thread connects and reads, and senders write without blocking. <see cref="ClientWebSocket"/>
/// cannot be used, because it needs the thread pool.
/// </summary>
/// <param name="session">The session.</param>
/// <param name="link">The link.</param>
/// <param name="endpoint">The server.</param>
/// <param name="options">The options of the client.</param>
/// <param name="number">Selects the first of a host name's addresses, so that attempts try different ones.</param>
[SuppressMessage("Design", "CA1001", Justification = "The thread disposes the connection.")]
internal sealed class SocketCarrier(
    ClientSession session, SessionLink link, Endpoint endpoint, CoordinationClientOptions options, int number) : ISessionCarrier
{
    private const int FirstBufferBytes = 4096;
    private const int ResponseBytesMax = 16 << 20;

    private readonly PolledConnection _connection = new();
    private volatile WebSocket? _socket;

    public void Start() => TryRun(() => new Thread(() => TryRun(Run)) { IsBackground = true, Name = "session" }.UnsafeStart());

    public void Send(V1.LockStreamRequest request)
    {
        var length = request.CalculateSize();
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        request.WriteTo(buffer.AsSpan(0, length));
        _ = SendAsync(buffer, length);
    }

    public void Close() => _connection.Abort();

    private static void TryRun(Action action)
    {
        try
        {
            action();
        }
        catch (OutOfMemoryException)
        {
            // Also thrown when a thread cannot start. The link stays silent, so the session replaces it.
        }
    }

    /// <summary>A read is complete when it returns, unless it has answered a ping while another thread was sending.</summary>
    [SuppressMessage("Usage", "VSTHRD002:Avoid problematic synchronous waits", Justification = "This is the thread of the connection.")]
    private static ValueWebSocketReceiveResult Wait(ValueTask<ValueWebSocketReceiveResult> read) =>
        read.IsCompleted ? read.Result : read.AsTask().GetAwaiter().GetResult();

    private void Run()
    {
        var status = new Status(StatusCode.Unavailable, "the server closed the connection");
        try
        {
            using var connection = _connection;
            using var stream = Open(out var refusal);
            using var socket = stream is null ? null : WebSocket.CreateFromStream(stream, isServer: false, null, TimeSpan.Zero);
            (_socket, status) = (socket, refusal ?? status);
            if (socket is not null)
            {
                Send(new V1.LockStreamRequest { Hello = CreateHello() });
                Receive(socket);
            }
        }
        catch (Exception failure)
        {
            // No failure may crash the process. The session continues on another link.
            status = new Status(StatusCode.Unavailable, failure is WebSocketException ? status.Detail : CallFailure.ReasonOf(failure));
        }

        session.OnFailure(link, status);
    }

    /// <summary>Returns the connection after the upgrade; null with the reason if the server does not serve it.</summary>
    private InlineStream? Open(out Status? refusal)
    {
        var (guard, expected) = (endpoint.Guard, endpoint.Guard?.Expected);
        var (isConnected, response, failure) = (false, default(UpgradeResponse), default(Exception));
        Stream stream = _connection;
        try
        {
            _connection.Connect(endpoint.Address, options.ConnectTimeout, number);
            isConnected = true;
            stream = endpoint.Url.Scheme == Uri.UriSchemeHttps ? Secure() : stream;
            response = WebSocketUpgrade.Run(stream, endpoint.Url.Authority, expected);
        }
        catch (Exception broken)
        {
            // The TLS options of the application can throw anything.
            failure = broken;
        }

        // A server that knows only HTTP/2 can end the connection at any step. A call of gRPC then succeeds, or reports the cause.
        var foreign = _connection.IsAborted ? null : guard?.Observe(expected!, response.Cluster);
        refusal = foreign is not null ? new Status(StatusCode.Unavailable, foreign)
            : !isConnected ? new Status(StatusCode.Unavailable, CallFailure.ReasonOf(failure!))
            : !response.IsAccepted ? new Status(StatusCode.Unimplemented, "the server accepts no WebSocket")
            : null;
        if (refusal is null)
        {
            return new InlineStream(stream);
        }

        stream.Dispose();
        return null;
    }

    private SslStream Secure()
    {
        options.ReloadTls?.Invoke();
        return ClientHandshake.Secure(_connection, options.TlsInUse ?? new(), endpoint.Url.IdnHost, SslApplicationProtocol.Http11);
    }

    private V1.SessionHello CreateHello() =>
        link.Headers?.Token is { } token ? new() { Token = token }
        : options.User is var (user, password) ? new() { User = user, Password = options.ResolvePassword(password) }
        : new();

    private void Receive(WebSocket socket)
    {
        var (buffer, length) = (new byte[FirstBufferBytes], 0);
        while (Wait(socket.ReceiveAsync(buffer.AsMemory(length), default)) is { MessageType: WebSocketMessageType.Binary } part)
        {
            length += part.Count;
            if (part.EndOfMessage)
            {
                session.OnResponse(link, V1.LockStreamResponse.Parser.ParseFrom(buffer.AsSpan(0, length)));
                length = 0;
            }
            else if (length == buffer.Length)
            {
                Array.Resize(ref buffer, length < ResponseBytesMax ? 2 * length : throw new IOException("A response is too large."));
            }
        }
    }

    private async Task SendAsync(byte[] buffer, int length)
    {
        try
        {
            await _socket!.SendAsync(buffer.AsMemory(0, length), WebSocketMessageType.Binary, endOfMessage: true, default)
                .ConfigureAwait(false);

            // A hello has the password.
            buffer.AsSpan(0, length).Clear();
            ArrayPool<byte>.Shared.Return(buffer);
        }
        catch (Exception broken) when (broken is WebSocketException or OperationCanceledException or ObjectDisposedException or IOException)
        {
            // The thread's next read fails, too, and reports it.
            _connection.Abort();
        }
    }
}
