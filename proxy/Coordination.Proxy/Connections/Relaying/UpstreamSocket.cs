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
            LimitSilence(socket, silenceMax);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Makes the system close a connection whose remote machine does not respond. Idle connections are probed after this time. On Linux, a
    /// connection also ends if data are not acknowledged in this time; by default that takes 15 minutes.
    /// </summary>
    /// <param name="socket">The socket.</param>
    /// <param name="silenceMax">The time; zero to leave the socket unchanged.</param>
    public static void LimitSilence(Socket socket, TimeSpan silenceMax)
    {
        if (silenceMax <= TimeSpan.Zero)
        {
            return;
        }

        var seconds = Math.Max(1, (int)silenceMax.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, seconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Math.Max(1, seconds / 3));
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        }
        catch (SocketException) when (OperatingSystem.IsWindows())
        {
            // Wine and older versions of Windows lack some of these options. Then it takes longer to notice a silent machine.
        }

        if (OperatingSystem.IsLinux())
        {
            UserTimeout.Start(socket, silenceMax);
        }
    }
}
