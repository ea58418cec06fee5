using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Recipes;

/// <summary>
/// Manages <c>TCP_USER_TIMEOUT</c>, which closes a connection if sent data is not acknowledged in time. The timeout also fires when a slow
/// application leaves its receive window full. It is therefore disabled while the receiver answers window probes.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class UserTimeout
{
    private const int TcpLevel = 6;
    private const int TcpInfo = 11;
    private const int TcpUserTimeout = 18;
    private const int ChecksPerLimit = 4;

    // Positions in struct tcp_info.
    private const int UnansweredProbes = 3;
    private const int UnacknowledgedPackets = 24;
    private const int UnsentBytes = 144;
    private const int InfoSize = UnsentBytes + sizeof(int);

    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Sets the limit, and follows the connection until it is closed.</summary>
    public static void Start(Socket socket, TimeSpan limit)
    {
        Set(socket, limit);

        // The connection outlives the request that opens it.
        using var flow = ExecutionContext.SuppressFlow();
        _ = FollowAsync(socket, limit);
    }

    private static async Task FollowAsync(Socket socket, TimeSpan limit)
    {
        using var timer = new PeriodicTimer(IntervalMin + (limit / ChecksPerLimit));
        try
        {
            for (var isOff = false; await timer.WaitForNextTickAsync().ConfigureAwait(false);)
            {
                if (WaitsForLiveReceiver(socket) != isOff)
                {
                    isOff = !isOff;
                    Set(socket, isOff ? TimeSpan.Zero : limit);
                }
            }
        }
        catch (Exception closed) when (closed is ObjectDisposedException or SocketException)
        {
            // The connection has ended.
        }
    }

    private static bool WaitsForLiveReceiver(Socket socket)
    {
        Span<byte> info = stackalloc byte[InfoSize];
        return socket.GetRawSocketOption(TcpLevel, TcpInfo, info) == InfoSize && MemoryMarshal.Read<int>(info[UnsentBytes..]) > 0
            && MemoryMarshal.Read<int>(info[UnacknowledgedPackets..]) == 0 && info[UnansweredProbes] == 0;
    }

    private static void Set(Socket socket, TimeSpan limit) =>
        socket.SetRawSocketOption(TcpLevel, TcpUserTimeout, BitConverter.GetBytes((int)limit.TotalMilliseconds));
}
