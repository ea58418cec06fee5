using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>Creates the sockets of connections to instances.</summary>
internal static class UpstreamSocket
{
    /// <summary>Connects to an instance.</summary>
    /// <param name="endPoint">The address of the instance.</param>
    /// <param name="silenceMax">How long its machine may leave packets unanswered; zero for the system's defaults.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    public static async ValueTask<Socket> ConnectAsync(EndPoint endPoint, TimeSpan silenceMax, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            await SystemResolver.ConnectAsync(socket, endPoint, cancellationToken);

            // Only after connecting: .NET cannot try the other addresses of a name if such an option is set before.
            SilenceLimit.Set(socket, silenceMax);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
