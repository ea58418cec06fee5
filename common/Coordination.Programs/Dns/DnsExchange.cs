using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Coordination.Programs;

/// <summary>Sends one query to a DNS server, and returns the response. Each query uses a new socket with a random port.</summary>
internal static class DnsExchange
{
    /// <summary>Ignores packets with another id.</summary>
    public static async Task<byte[]> ByUdpAsync(IPEndPoint server, byte[] query, CancellationToken cancellationToken)
    {
        using var udp = new UdpClient(server.AddressFamily);
        udp.Connect(server);
        await udp.SendAsync(query, cancellationToken);
        while (true)
        {
            var response = (await udp.ReceiveAsync(cancellationToken)).Buffer;
            if (response.AsSpan().StartsWith(query.AsSpan(0, sizeof(ushort))))
            {
                return response;
            }
        }
    }

    /// <summary>Over TCP, each message has a two-byte length prefix.</summary>
    public static async Task<byte[]> ByTcpAsync(IPEndPoint server, byte[] query, CancellationToken cancellationToken)
    {
        using var tcp = new TcpClient(server.AddressFamily);
        await tcp.ConnectAsync(server, cancellationToken);
        var stream = tcp.GetStream();
        var length = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16BigEndian(length, checked((ushort)query.Length));
        await stream.WriteAsync((byte[])[.. length, .. query], cancellationToken);
        await stream.ReadExactlyAsync(length, cancellationToken);
        var response = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(response, cancellationToken);
        return response;
    }
}
