using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Coordination.Transport.Links;

/// <summary>Opens connections to a peer without HTTP/2 and gRPC, which need less processor time at both ends.</summary>
internal static class DirectConnection
{
    /// <summary>
    /// The time for sent bytes to be acknowledged. Pings detect peers that are gone, but they take the connection for calls. So this only
    /// matters if the network loses the bytes of this connection.
    /// </summary>
    private const int UnacknowledgedMaxMilliseconds = 10_000;

    private const int TcpUserTimeout = 18;

    /// <summary>Connects to a peer, or returns null if only HTTP reaches it, for example because of a proxy between the members.</summary>
    /// <param name="options">The identity of this member.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="url">The URL of the peer.</param>
    /// <param name="purpose">What the connection carries.</param>
    /// <param name="ending">Ends the attempt.</param>
    public static async Task<Stream?> TryOpenAsync(
        PeerTransportOptions options, MemberId peer, Uri url, DirectPurpose purpose, CancellationToken ending)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(ending);
        late.CancelAfter(options.HandshakeTimeout);
        Stream? stream = null;
        try
        {
            stream = await ConnectAsync(options, url, purpose, late.Token).ConfigureAwait(false);
            var greeting = new DirectGreeting(purpose, options.Cluster, options.Member, peer).Encode();
            await stream.WriteAsync(greeting, late.Token).ConfigureAwait(false);
            var response = new byte[1];
            await stream.ReadExactlyAsync(response, late.Token).ConfigureAwait(false);
            if (response[0] != DirectGreeting.Accepted)
            {
                return null;
            }

            var accepted = stream;
            stream = null;
            return accepted;
        }
        catch (Exception failure) when (
            failure is IOException or SocketException or OperationCanceledException && !ending.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (stream is not null)
            {
                await stream.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static async Task<Stream> ConnectAsync(
        PeerTransportOptions options, Uri url, DirectPurpose purpose, CancellationToken cancellation)
    {
        var endPoint = (EndPoint?)UnixSocketUrl.FindEndPoint(url) ?? new DnsEndPoint(url.IdnHost, url.Port);
        var socket = await UnixSocketUrl.ConnectAsync(endPoint, cancellation).ConfigureAwait(false);
        if (OperatingSystem.IsLinux() && endPoint is DnsEndPoint)
        {
            try
            {
                socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpUserTimeout, BitConverter.GetBytes(UnacknowledgedMaxMilliseconds));
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }

        var protocol = purpose == DirectPurpose.Messages ? MessageOffer.Protocol : SslApplicationProtocol.Http11;
        return await UnixSocketUrl.SecureAsync(socket, url, options.Security, protocol, cancellation).ConfigureAwait(false);
    }
}
