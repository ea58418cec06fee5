using System.Net;
using System.Net.Sockets;

namespace Coordination.Client;

/// <summary>Finds the address of this machine in the network of the servers.</summary>
internal static class LocalAddress
{
    /// <summary>
    /// Connects to the endpoints in their order, as calls do, and returns the local address of the first connection. The connection is
    /// closed without a request.
    /// </summary>
    public static async Task<IPAddress> GetAsync(Connections connections, AddressFamily family, CancellationToken cancellationToken)
    {
        if (connections.Options.CallInvokers is not null)
        {
            return connections.Options.GetOwnAddress?.Invoke() ?? throw new InvalidOperationException(
                "The client calls a server in its own process, so it does not know how others reach this machine: set the address.");
        }

        Exception? cause = null;
        foreach (var endpoint in connections.Endpoints.All)
        {
            if (EndpointAddress.FindSocketFile(endpoint.Address) is not null)
            {
                return family == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Loopback : IPAddress.Loopback;
            }

            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(Durations.TimerDue(connections.Options.ConnectTimeout));
            try
            {
                return await ConnectAsync(endpoint.Address, family, limit.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (
                failure is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                cause = failure;
            }
        }

        throw new UnavailableException(
            $"No server accepts a connection, so the address of this machine in their network is unknown: {cause?.Message}", cause);
    }

    private static async Task<IPAddress> ConnectAsync(Uri server, AddressFamily family, CancellationToken cancellationToken)
    {
        using var socket = family == AddressFamily.Unspecified
            ? new Socket(SocketType.Stream, ProtocolType.Tcp)
            : new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(new DnsEndPoint(server.IdnHost, server.Port), cancellationToken).ConfigureAwait(false);
        var address = ((IPEndPoint)socket.LocalEndPoint!).Address;
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }
}
