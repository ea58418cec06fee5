using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Processes.Links;

/// <summary>
/// Relays the connections to one member's peer port. It listens on the advertised port, identifies the member that connected, and forwards
/// bytes as the links between the two members allow.
/// </summary>
public sealed class PeerRelay : IAsyncDisposable
{
    private readonly int _member;
    private readonly IPEndPoint _target;
    private readonly LinkTable _links;
    private readonly Func<int, int?> _dialer;
    private readonly Socket _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<RelayedConnection, Task> _connections = new();
    private readonly Task _accepting;

    private PeerRelay(int member, Socket listener, IPEndPoint target, LinkTable links, Func<int, int?> dialer)
    {
        _member = member;
        _target = target;
        _links = links;
        _dialer = dialer;
        _listener = listener;
        _accepting = Accept();
    }

    /// <summary>Opens a relay.</summary>
    /// <param name="member">The number of the member behind the relay.</param>
    /// <param name="port">The port on which the relay listens.</param>
    /// <param name="target">The member's own port.</param>
    /// <param name="links">The links that control the data.</param>
    /// <param name="dialer">Returns the member that connected from a port, or null if no member did.</param>
    public static PeerRelay Open(int member, int port, int target, LinkTable links, Func<int, int?> dialer)
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        return new PeerRelay(member, listener, new IPEndPoint(IPAddress.Loopback, target), links, dialer);
    }

    /// <summary>Resets all connections with another member.</summary>
    public void Reset(int other)
    {
        foreach (var connection in _connections.Keys.Where(connection => connection.Joins(_member, other)))
        {
            connection.Dispose();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await _accepting;
        foreach (var (connection, running) in _connections)
        {
            connection.Dispose();
            await running;
        }

        _stop.Dispose();
    }

    /// <summary>
    /// Finding the dialer is slow. If callers that have given up were looked up too, a busy relay would never reach one that still waits.
    /// </summary>
    private static bool IsEstablished(Socket socket)
    {
        const int TcpInfo = 11;
        const byte Established = 1;
        Span<byte> state = stackalloc byte[1];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, state);
        return state[0] == Established;
    }

    private async Task Accept()
    {
        try
        {
            while (true)
            {
                var dialed = await _listener.AcceptAsync(_stop.Token);
                await Join(dialed);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // Disposed of.
        }
    }

    private async Task Join(Socket dialed)
    {
        var answered = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            dialed.NoDelay = true;
            if (IsEstablished(dialed) && _dialer(((IPEndPoint)dialed.RemoteEndPoint!).Port) is { } from)
            {
                await answered.ConnectAsync(_target, _stop.Token);
                var connection = new RelayedConnection(from, _member, dialed, answered, _links);
                _connections[connection] = Run(connection);
                return;
            }
        }
        catch (SocketException)
        {
            // The member does not listen, so the relay closes the connection and the caller sees an error.
        }

        dialed.Dispose();
        answered.Dispose();
    }

    private async Task Run(RelayedConnection connection)
    {
        await connection.Run();
        connection.Dispose();
        _connections.TryRemove(connection, out _);
    }
}
