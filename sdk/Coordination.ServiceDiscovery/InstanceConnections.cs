using System.Net.Http;
using System.Net.Sockets;

namespace Coordination.ServiceDiscovery;

/// <summary>Gives connections to instances the proxy's limits for a silent machine. Connections to other hosts stay as they are.</summary>
internal static class InstanceConnections
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(5);
    private static readonly HttpRequestOptionsKey<TimeSpan> TimeoutKey = new("Coordination.ServiceDiscovery.ConnectTimeout");

    /// <summary>The last instance gets longer, so that slow DNS or a busy caller does not fail the request.</summary>
    private static readonly TimeSpan LastConnectTimeout = TimeSpan.FromSeconds(15);

    public static void Mark(HttpRequestMessage request, bool isLastChoice) =>
        request.Options.Set(TimeoutKey, isLastChoice ? LastConnectTimeout : ConnectTimeout);

    /// <summary>Changes a primary handler. The application's own callback and connect timeout have precedence.</summary>
    public static void Configure(HttpMessageHandler primary)
    {
        try
        {
            if (primary is SocketsHttpHandler { ConnectCallback: null } sockets)
            {
                var hasOwnTimeout = sockets.ConnectTimeout != Timeout.InfiniteTimeSpan;
                sockets.ConnectCallback = (connection, cancellationToken) => ConnectAsync(connection, hasOwnTimeout, cancellationToken);
            }
        }
        catch (InvalidOperationException)
        {
            // The application shares a handler that has already sent requests.
        }
    }

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext connection, bool hasOwnTimeout, CancellationToken cancellationToken)
    {
        var isInstance = connection.InitialRequestMessage.Options.TryGetValue(TimeoutKey, out var timeout);
        using var limit =
            new ConnectLimit(isInstance && !hasOwnTimeout ? timeout : Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(connection.DnsEndPoint, limit.Token).ConfigureAwait(false);
            SilenceLimit.Set(socket, isInstance ? SilenceTimeout : TimeSpan.Zero);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            socket.Dispose();
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
