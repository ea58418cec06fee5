using System.Net;
using System.Net.Sockets;

namespace Coordination.Testing;

/// <summary>
/// Finds ports for members that keep them when they restart. They are below those that systems give to outgoing connections, any of which
/// could take the port of a stopped member.
/// </summary>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int End = 32_000;

    /// <summary>Returns different URLs of the loopback interface whose ports are free.</summary>
    public static List<Uri> Find(int count)
    {
        List<Socket> sockets = [];
        try
        {
            while (sockets.Count < count)
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                try
                {
                    socket.Bind(new IPEndPoint(IPAddress.Loopback, Random.Shared.Next(First, End)));
                    sockets.Add(socket);
                }
                catch (SocketException inUse)
                    when (inUse.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
                {
                    socket.Dispose();
                }
            }

            return sockets.ConvertAll(static socket => new Uri($"http://{socket.LocalEndPoint}"));
        }
        finally
        {
            sockets.ForEach(static socket => socket.Dispose());
        }
    }
}
