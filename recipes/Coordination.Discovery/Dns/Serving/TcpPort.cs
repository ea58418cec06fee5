using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Discovery;

/// <summary>
/// Answers questions over TCP, which clients use for long replies. Each connection has a limited time for each step, and each client a
/// limited number of connections, so that slow and silent clients do not keep others out. One loop accepts connections, and each has its
/// own.
/// </summary>
internal sealed class TcpPort : IDisposable
{
    public const int ConnectionsMax = 512;
    public const int ConnectionsPerClientMax = 64;

    /// <summary>The largest query. A question has at most 255 bytes for the name.</summary>
    private const int QueryMax = 4_096;

    private const int PrefixSize = 2;
    private const int Backlog = 128;

    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(100);

    private readonly DnsResponder _responder;
    private readonly TimeSpan _stepMax;
    private readonly Socket _listener;
    private readonly ConcurrentDictionary<Socket, IPAddress> _connections = [];
    private volatile bool _isClosed;

    /// <param name="endPoint">The address to listen on.</param>
    /// <param name="responder">Answers the queries.</param>
    /// <param name="stepMax">How long a client may take to send its next query, and to receive a reply.</param>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public TcpPort(IPEndPoint endPoint, DnsResponder responder, TimeSpan stepMax)
    {
        (_responder, _stepMax) = (responder, stepMax);
        _listener = SharedSockets.Bind(endPoint, SocketType.Stream, static socket =>
        {
            if (socket.AddressFamily == AddressFamily.InterNetworkV6)
            {
                socket.DualMode = false;
            }
        });
        try
        {
            _listener.Listen(Backlog);
            EndPoint = (IPEndPoint)_listener.LocalEndPoint!;
        }
        catch
        {
            _listener.Dispose();
            throw;
        }
    }

    /// <summary>Gets the address with the actual port.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>Accepts connections until the port is disposed.</summary>
    public async Task RunAsync()
    {
        while (!_isClosed)
        {
            try
            {
                Begin(await _listener.AcceptAsync().ConfigureAwait(false));
            }
            catch (SocketException failure) when (!_isClosed)
            {
                // Clients can close a connection before it is accepted. For anything else, such as too many open files, time may help.
                if (failure.SocketErrorCode is not (SocketError.ConnectionAborted or SocketError.ConnectionReset))
                {
                    await Task.Delay(FailurePause).ConfigureAwait(false);
                }
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isClosed = true;
        _listener.Dispose();
        foreach (var connection in _connections.Keys)
        {
            connection.Dispose();
        }
    }

    private void Begin(Socket connection)
    {
        if (FindClient(connection) is not { } client || _connections.Count >= ConnectionsMax
            || _connections.Values.Count(other => other.Equals(client)) >= ConnectionsPerClientMax)
        {
            connection.Close(timeout: 0);
            return;
        }

        _connections[connection] = client;
        _ = ServeAsync(connection);
        if (_isClosed)
        {
            connection.Dispose();
        }
    }

    /// <summary>Returns the address of the client; null if it has closed the connection already.</summary>
    private static IPAddress? FindClient(Socket connection)
    {
        try
        {
            return (connection.RemoteEndPoint as IPEndPoint)?.Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        using var limit = new CancellationTokenSource();
        try
        {
            connection.NoDelay = true;
            var server = ((IPEndPoint)connection.LocalEndPoint!).Address;
            using var stream = new NetworkStream(connection);
            var prefix = new byte[PrefixSize];
            do
            {
                limit.CancelAfter(_stepMax);
                await stream.ReadExactlyAsync(prefix, limit.Token).ConfigureAwait(false);
            }
            while (await TryAnswerAsync(stream, BinaryPrimitives.ReadUInt16BigEndian(prefix), server, limit).ConfigureAwait(false));
        }
        catch (Exception end) when (end is IOException or OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The client has closed the connection, or was too slow.
        }
        finally
        {
            _connections.TryRemove(connection, out _);
            connection.Dispose();
        }
    }

    /// <summary>Reads a query, and writes the reply. Returns false if the message is none, which ends the connection.</summary>
    private async Task<bool> TryAnswerAsync(NetworkStream stream, int length, IPAddress server, CancellationTokenSource limit)
    {
        if (length is < DnsQuery.HeaderSize or > QueryMax)
        {
            return false;
        }

        var query = ArrayPool<byte>.Shared.Rent(length);
        var buffer = ArrayPool<byte>.Shared.Rent(PrefixSize + DnsReply.SizeMax);
        try
        {
            await stream.ReadExactlyAsync(query.AsMemory(0, length), limit.Token).ConfigureAwait(false);
            var writer = new DnsReply(buffer.AsMemory(PrefixSize));
            var reply = _responder.AnswerMessage(query.AsSpan(0, length), writer, server);
            if (writer.IsPending)
            {
                limit.CancelAfter(Timeout.InfiniteTimeSpan);
                var client = ((IPEndPoint)stream.Socket.RemoteEndPoint!).Address;
                reply = await _responder.CompleteAsync(query.AsMemory(0, length), writer, client, isTcp: true).ConfigureAwait(false);
                reply.CopyTo(buffer.AsMemory(PrefixSize));
            }

            if (reply.IsEmpty)
            {
                return false;
            }

            BinaryPrimitives.WriteUInt16BigEndian(buffer, (ushort)reply.Length);
            limit.CancelAfter(_stepMax);
            await stream.WriteAsync(buffer.AsMemory(0, PrefixSize + reply.Length), limit.Token).ConfigureAwait(false);
            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(query);
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
