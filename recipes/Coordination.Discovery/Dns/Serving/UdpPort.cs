using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Discovery;

/// <summary>
/// Answers the UDP packets that arrive at an address. Replies must come from the address that the client asked, but a socket for all
/// addresses lets the system choose one. Therefore, such a socket opens another one for each address at which it receives a packet, and
/// later packets to this address arrive there. Each socket has one thread, which waits in the system. Asynchronous calls would need much
/// more processor time for each reply.
/// </summary>
internal sealed class UdpPort : IDisposable
{
    /// <summary>The largest packet that is read. Queries are much shorter.</summary>
    private const int PacketMax = 4_096;

    /// <summary>The position of the port in the address of a client.</summary>
    private const int PortOffset = 2;

    /// <summary>Packets that wait while the server is busy, in bytes. The system can have a lower limit.</summary>
    private const int ReceiveBufferSize = 1024 * 1024;

    /// <summary>Replies to further addresses are sent from the shared socket.</summary>
    private const int AddressesMax = 64;

    private const int StackSize = 256 * 1024;

    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(10);

    /// <summary>How long a reply may wait while the system still looks for the machines of other clients. Then it is dropped.</summary>
    private static readonly TimeSpan SendMax = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How often the thread of a shared socket checks whether the port is closed. Interrupting its wait would affect the other process.
    /// </summary>
    private static readonly TimeSpan SharedReceiveMax = TimeSpan.FromSeconds(1);

    private readonly DnsResponder _responder;
    private readonly Socket _socket;
    private readonly Thread _thread;
    private readonly IPEndPoint _local;
    private readonly ConcurrentDictionary<IPAddress, UdpPort> _specific = [];
    private readonly DnsReply _reply = new(new byte[DnsResponder.UdpReplyMax]);
    private readonly byte[] _packet = GC.AllocateArray<byte>(PacketMax, pinned: true);
    private volatile bool _isClosed;

    /// <exception cref="SocketException">The address cannot be used.</exception>
    public UdpPort(IPEndPoint endPoint, DnsResponder responder)
        : this(SharedSockets.Bind(endPoint, SocketType.Dgram, socket => Prepare(socket, IsForAll(endPoint.Address))), responder)
    {
    }

    private UdpPort(Socket socket, DnsResponder responder)
    {
        (_socket, _responder, _local) = (socket, responder, (IPEndPoint)socket.LocalEndPoint!);
        _thread = new Thread(Run, StackSize) { IsBackground = true, Name = "DNS" };
        socket.SendTimeout = (int)SendMax.TotalMilliseconds;
        if (SharedSockets.IsShared(socket))
        {
            socket.ReceiveTimeout = (int)SharedReceiveMax.TotalMilliseconds;
        }
    }

    /// <summary>Answers packets until the port is disposed.</summary>
    public void Start() => _thread.Start();

    /// <inheritdoc/>
    public void Dispose()
    {
        _isClosed = true;
        if (SharedSockets.IsShared(_socket) && _thread.IsAlive)
        {
            _thread.Join();
        }

        _socket.Dispose();
        foreach (var port in _specific.Values)
        {
            port.Dispose();
        }
    }

    private static void Prepare(Socket socket, bool reusesAddress)
    {
        if (socket.AddressFamily == AddressFamily.InterNetworkV6)
        {
            socket.DualMode = false;
        }

        if (reusesAddress)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        }

        socket.ReceiveBufferSize = ReceiveBufferSize;
    }

    private static bool IsForAll(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private void Run()
    {
        var answer = IsForAll(_local.Address) ? (Action)AnswerFromAddress : Answer;
        while (!_isClosed)
        {
            try
            {
                answer();
            }
            catch (SocketException failure) when (!_isClosed)
            {
                // Some systems report here that a reply could not be delivered, or that a packet was too long. Clients can cause both.
                if (failure.SocketErrorCode is not (SocketError.ConnectionReset or SocketError.MessageSize or SocketError.TimedOut))
                {
                    Thread.Sleep(FailurePause);
                }
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    /// <summary>Answers packets that arrive at the only address of the socket.</summary>
    private void Answer()
    {
        var client = new SocketAddress(_local.AddressFamily);
        while (!_isClosed)
        {
            var length = _socket.ReceiveFrom(_packet, SocketFlags.None, client);
            var reply = _responder.AnswerPacket(_packet.AsSpan(0, length), _reply, ClientNetwork.Of(client), _local.Address);
            Reply(_socket, reply, client, length);
        }
    }

    /// <summary>Answers a packet that arrived at any address, from this address.</summary>
    private void AnswerFromAddress()
    {
        var flags = SocketFlags.None;
        EndPoint sender = _local;
        var length = _socket.ReceiveMessageFrom(_packet, ref flags, ref sender, out var information);
        var client = sender.Serialize();
        var server = information.Address ?? _local.Address;
        var reply = _responder.AnswerPacket(_packet.AsSpan(0, length), _reply, ClientNetwork.Of(client), server);
        Reply(GetSocket(server), reply, client, length);
    }

    private void Reply(Socket socket, ReadOnlyMemory<byte> reply, SocketAddress client, int queryLength)
    {
        if (_reply.IsPending)
        {
            _ = ReplyLaterAsync(socket, _packet.AsMemory(0, queryLength), (IPEndPoint)_local.Create(client));
        }
        else
        {
            Send(socket, reply.Span, client);
        }
    }

    private async Task ReplyLaterAsync(Socket socket, ReadOnlyMemory<byte> query, IPEndPoint client)
    {
        var reply = await _responder.CompleteAsync(query, _reply, client.Address, isTcp: false).ConfigureAwait(false);
        try
        {
            // Do not block this thread pool thread.
            if (socket.Poll(0, SelectMode.SelectWrite))
            {
                Send(socket, reply.Span, client.Serialize());
            }
        }
        catch (ObjectDisposedException)
        {
            // The server has stopped.
        }
    }

    private static void Send(Socket socket, ReadOnlySpan<byte> reply, SocketAddress client)
    {
        // Nothing can be sent to port 0, and a failure takes longer than an answer.
        if (reply.IsEmpty || client.Buffer.Span.Slice(PortOffset, sizeof(ushort)).IndexOfAnyExcept((byte)0) < 0)
        {
            return;
        }

        try
        {
            socket.SendTo(reply, SocketFlags.None, client);
        }
        catch (SocketException)
        {
            // Packets can have a sender that cannot be reached. Others must not wait for it.
        }
    }

    private Socket GetSocket(IPAddress server)
    {
        if (_specific.TryGetValue(server, out var known))
        {
            return known._socket;
        }

        if (_specific.Count >= AddressesMax || IsForAll(server) || server.IsIPv6Multicast)
        {
            return _socket;
        }

        try
        {
            var port = new UdpPort(
                SharedSockets.Create(new IPEndPoint(server, _local.Port), SocketType.Dgram, static socket => Prepare(socket, true)),
                _responder);
            _specific[server] = port;
            port.Start();
            if (_isClosed)
            {
                port.Dispose();
            }

            return port._socket;
        }
        catch (SocketException)
        {
            // For example, a broadcast address.
            return _socket;
        }
    }
}
