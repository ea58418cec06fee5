using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;

namespace Coordination.Programs;

/// <summary>
/// Binds the listening sockets of this process. After <see cref="Enable"/>, it reuses sockets that were inherited from another process,
/// and keeps all of them for the next one. Without that call, it only creates sockets. Thread-safe.
/// </summary>
internal static class SharedSockets
{
    private static readonly Lock Gate = new();
    private static readonly List<SharedSocket> Open = [];
    private static List<Socket>? _inherited;

    /// <summary>Gets a task that completes when listeners may accept connections. Until then, the previous process accepts them.</summary>
    public static Task MayAccept { get; private set; } = Task.CompletedTask;

    /// <summary>Enables sharing. Call it before any socket is bound.</summary>
    /// <param name="inherited">The sockets of the previous process.</param>
    /// <param name="mayAccept">The value of <see cref="MayAccept"/>.</param>
    public static void Enable(IEnumerable<Socket> inherited, Task mayAccept) => (_inherited, MayAccept) = ([.. inherited], mayAccept);

    /// <summary>Returns a bound TCP socket. The address for all of IPv6 includes IPv4.</summary>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public static Socket BindTcp(EndPoint endPoint) => Bind(endPoint, SocketType.Stream, socket =>
    {
        if (endPoint is IPEndPoint { Address: var address } && address.Equals(IPAddress.IPv6Any))
        {
            socket.DualMode = true;
        }
    });

    /// <summary>Returns a bound socket.</summary>
    /// <param name="endPoint">The address.</param>
    /// <param name="type">The type, for TCP or UDP.</param>
    /// <param name="prepare">Sets the options of a new socket before it is bound.</param>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public static Socket Bind(EndPoint endPoint, SocketType type, Action<Socket> prepare)
    {
        if (_inherited is null)
        {
            return Create(endPoint, type, prepare);
        }

        var shared = new SharedSocket(TakeInherited(endPoint, type) ?? Create(endPoint, type, prepare));
        lock (Gate)
        {
            Open.Add(shared);
        }

        return shared;
    }

    /// <summary>Like <see cref="Bind"/>, for a socket that is never shared.</summary>
    public static Socket Create(EndPoint endPoint, SocketType type, Action<Socket> prepare)
    {
        var socket = new Socket(endPoint.AddressFamily, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp);
        try
        {
            prepare(socket);
            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns whether another process may use the socket, too.</summary>
    public static bool IsShared(Socket socket) => socket is SharedSocket;

    /// <summary>Closes the inherited sockets that this process has not bound.</summary>
    public static void CloseUnused()
    {
        lock (Gate)
        {
            _inherited?.ForEach(static socket => socket.Dispose());
            _inherited?.Clear();
        }
    }

    /// <summary>Sends all open sockets to another process, for <see cref="SocketMessages.ReceiveAll"/>.</summary>
    /// <exception cref="IOException">The other process has ended, or does not read.</exception>
    [SupportedOSPlatform("linux")]
    public static void SendAll(Socket channel)
    {
        // The lock keeps the descriptors open.
        lock (Gate)
        {
            SocketMessages.SendAll(channel, Open);
        }
    }

    /// <summary>Closes the TCP listeners in this process. They stay open in the process that has received them.</summary>
    public static void StopAccepting()
    {
        List<SharedSocket> listeners;
        lock (Gate)
        {
            listeners = Open.FindAll(static socket => socket.SocketType == SocketType.Stream);
        }

        listeners.ForEach(static socket => socket.Dispose());
    }

    private static Socket? TakeInherited(EndPoint endPoint, SocketType type)
    {
        lock (Gate)
        {
            var socket = _inherited!.Find(socket => socket.SocketType == type && endPoint.Equals(socket.LocalEndPoint));
            return socket is not null && _inherited.Remove(socket) ? socket : null;
        }
    }

    /// <summary>
    /// A socket that does not own its descriptor. When .NET disposes an owning socket with a pending operation, it disconnects the socket
    /// or sets its linger time to zero, and both would affect the other process. The owner never has a pending operation.
    /// </summary>
    private sealed class SharedSocket(Socket owner) : Socket(new SafeSocketHandle(owner.Handle, ownsHandle: false))
    {
        protected override void Dispose(bool disposing)
        {
            bool isFirst;
            lock (Gate)
            {
                isFirst = Open.Remove(this);
            }

            if (isFirst)
            {
                base.Dispose(disposing);
                owner.Dispose();
            }
        }
    }
}
