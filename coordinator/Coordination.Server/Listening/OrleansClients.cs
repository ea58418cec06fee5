using System.Buffers;
using System.Net;
using Coordination.Silo.Connections;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Listening;

/// <summary>Recognizes Orleans clients on the client ports, and passes those that may connect to the silo. Thread-safe.</summary>
internal sealed class OrleansClients(OrleansGateway gateway)
{
    /// <summary>An Orleans client begins with the length of its preamble, which has this limit.</summary>
    private const int PreambleBytesMax = 1024;

    /// <summary>Gets the connections for the silo's gateway.</summary>
    public SiloConnections Connections { get; } = new();

    /// <summary>Passes a connection to the silo if it is from an allowed Orleans client. Its first bytes must have arrived.</summary>
    public bool TryServe(ConnectionContext connection) =>
        IsAllowed(connection.RemoteEndPoint) && BeginsWithPreamble(connection) && Connections.TryHandOver(connection);

    /// <summary>Returns whether a client may connect from an end point.</summary>
    internal bool IsAllowed(EndPoint? client) => client is IPEndPoint { Address: var address } && gateway switch
    {
        OrleansGateway.All => true,
        OrleansGateway.Loopback => IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address),
        _ => false,
    };

    private static bool BeginsWithPreamble(ConnectionContext connection)
    {
        var input = connection.Transport.Input;
        if (!input.TryRead(out var read))
        {
            return false;
        }

        var reader = new SequenceReader<byte>(read.Buffer);
        var isPreamble = reader.TryReadLittleEndian(out int length) && length is > 0 and <= PreambleBytesMax;
        input.AdvanceTo(read.Buffer.Start);
        return isPreamble;
    }
}
