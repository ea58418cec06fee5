using System.Net.Sockets;

namespace Coordination.Recipes;

/// <summary>Detects the loss of an instance's machine on an open connection.</summary>
internal static class SilenceLimit
{
    /// <summary>
    /// Makes the system close a connection whose remote machine does not respond. Idle connections are probed after this time. On Linux, a
    /// connection also ends if data are not acknowledged in this time; by default that takes 15 minutes.
    /// </summary>
    /// <param name="socket">The socket.</param>
    /// <param name="silenceMax">The time; zero to leave the socket unchanged.</param>
    public static void Set(Socket socket, TimeSpan silenceMax)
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
