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
                return await ConnectAsync(endpoint.Address, family, SocketType.Stream, limit.Token).ConfigureAwait(false);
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

    /// <summary>
    /// Returns the address of this machine on the route to the URLs that the members advertise, for a client that is connected through
    /// loopback. Returns null if the whole cluster is on loopback, or if it refuses to list its members.
    /// </summary>
    public static async Task<IPAddress?> FindInClusterNetworkAsync(
        Connections connections, AddressFamily family, CancellationToken cancellationToken)
    {
        var members = await ListMembersAsync(connections, cancellationToken).ConfigureAwait(false);
        var urls = members.SelectMany(static member => member.ClientURLs).Concat(members.SelectMany(static member => member.PeerURLs))
            .SelectMany(static url => EndpointAddress.Read(url, hasTls: false, errors: []))
            .Where(static url => EndpointAddress.FindSocketFile(url) is null && !url.IsLoopback && url.Host is not ("0.0.0.0" or "[::]"));
        foreach (var url in urls)
        {
            try
            {
                // Connecting a UDP socket selects a route, and sends nothing.
                var address = await ConnectAsync(url, family, SocketType.Dgram, cancellationToken).ConfigureAwait(false);
                if (!IPAddress.IsLoopback(address))
                {
                    return address;
                }
            }
            catch (Exception failure) when (failure is SocketException or NotSupportedException)
            {
                // The name is unknown, or has no route in this address family. Another URL may have one.
            }
        }

        return null;
    }

    private static async Task<IReadOnlyList<Etcd.Member>> ListMembersAsync(Connections connections, CancellationToken cancellationToken)
    {
        try
        {
            var response = await connections.UnaryCaller.CallAsync(
                Rpc.ListMembers, static (endpoint, call) => endpoint.Cluster.MemberListAsync(new Etcd.MemberListRequest(), call),
                cancellationToken, requireLeader: false).ConfigureAwait(false);
            return response.Members;
        }
        catch (CoordinationException refusal) when (refusal is not UnavailableException)
        {
            return [];
        }
    }

    private static async Task<IPAddress> ConnectAsync(
        Uri server, AddressFamily family, SocketType type, CancellationToken cancellationToken)
    {
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp;
        using var socket = family == AddressFamily.Unspecified ? new Socket(type, protocol) : new Socket(family, type, protocol);
        await socket.ConnectAsync(new DnsEndPoint(server.IdnHost, server.Port), cancellationToken).ConfigureAwait(false);
        var address = ((IPEndPoint)socket.LocalEndPoint!).Address;
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }
}
