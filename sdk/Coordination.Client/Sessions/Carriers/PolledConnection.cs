using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Client;

/// <summary>
/// A socket that one thread connects and reads, and that any thread can write or abort without blocking. What the system does not take
/// immediately is sent by the reader. The session limits its unanswered operations, and so that backlog.
/// </summary>
internal sealed class PolledConnection : ConnectionStream
{
    /// <summary>The interval at which the reader notices an abort of a connection attempt, or a new backlog.</summary>
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan BacklogPollTime = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<byte[]> _backlog = new();
    private int _backlogSent;
    private Socket? _socket;
    private volatile bool _isAborted;

    public bool IsAborted => _isAborted;

    /// <summary>Connects to the first of a server's addresses that accepts.</summary>
    /// <param name="server">The server.</param>
    /// <param name="timeout">The time for each address.</param>
    /// <param name="first">The index of the first address to try, modulo their number.</param>
    public void Connect(Uri server, TimeSpan timeout, int first)
    {
        EndPoint[] addresses = EndpointAddress.FindSocketFile(server) is { } file
            ? [new UnixDomainSocketEndPoint(file)]
            : [.. Dns.GetHostAddresses(server.IdnHost).Select(address => new IPEndPoint(address, server.Port))];
        var error = SocketError.HostNotFound;
        for (var i = 0; i < addresses.Length && error != SocketError.Success && !_isAborted; i++)
        {
            error = Connect(addresses[(uint)(first + i) % addresses.Length], timeout);
        }

        ThrowIfFailed(error);
    }

    /// <summary>Makes the reader fail. What the system has taken is still sent.</summary>
    public void Abort()
    {
        lock (_lock)
        {
            _isAborted = true;
            try
            {
                _socket?.Shutdown(SocketShutdown.Both);
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
            {
                // It is not connected.
            }
        }
    }

    public override int Read(Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            ThrowIfFailed(_isAborted ? SocketError.OperationAborted : SocketError.Success);
            if (_socket!.Poll(TrySendBacklog() ? PollTime : BacklogPollTime, SelectMode.SelectRead))
            {
                var count = _socket.Receive(buffer, SocketFlags.None, out var error);
                if (error != SocketError.WouldBlock)
                {
                    ThrowIfFailed(error);
                    return count;
                }
            }
        }

        return 0;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_lock)
        {
            var sent = _backlog.Count == 0 ? SendLocked(buffer) : 0;
            if (sent < buffer.Length)
            {
                _backlog.Enqueue(buffer[sent..].ToArray());
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        lock (_lock)
        {
            _socket?.Dispose();
        }

        base.Dispose(disposing);
    }

    private static void ThrowIfFailed(SocketError error)
    {
        if (error != SocketError.Success)
        {
            throw new IOException("The connection has failed.", new SocketException((int)error));
        }
    }

    private SocketError Connect(EndPoint address, TimeSpan timeout)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            Replace(address is IPEndPoint
                ? new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false, NoDelay = true }
                : new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false });
            _socket!.Connect(address);
            return SocketError.Success;
        }
        catch (SocketException failure) when (failure.SocketErrorCode is not (SocketError.WouldBlock or SocketError.InProgress))
        {
            return failure.SocketErrorCode;
        }
        catch (SocketException)
        {
            // Windows reports a refusal only as an error.
            while (!_socket!.Poll(PollTime, SelectMode.SelectWrite) && !_socket.Poll(0, SelectMode.SelectError))
            {
                if (_isAborted || Stopwatch.GetElapsedTime(began) > timeout)
                {
                    return SocketError.TimedOut;
                }
            }

            var error = (SocketError)(int)_socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            return error != SocketError.Success || _socket.Connected ? error : SocketError.ConnectionRefused;
        }
    }

    private void Replace(Socket socket)
    {
        lock (_lock)
        {
            _socket?.Dispose();
            _socket = socket;
        }
    }

    /// <summary>Returns whether nothing is left.</summary>
    private bool TrySendBacklog()
    {
        lock (_lock)
        {
            while (_backlog.TryPeek(out var next) && (_backlogSent += SendLocked(next.AsSpan(_backlogSent))) == next.Length)
            {
                _backlog.Dequeue();
                _backlogSent = 0;
            }

            return _backlog.Count == 0;
        }
    }

    private int SendLocked(ReadOnlySpan<byte> buffer)
    {
        var sent = _socket!.Send(buffer, SocketFlags.None, out var error);
        ThrowIfFailed(error == SocketError.WouldBlock ? SocketError.Success : error);
        return sent;
    }
}
