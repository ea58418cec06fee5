using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.Server.Tls;
using Coordination.Silo.Connections;
using Coordination.Transport;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Hosting;

/// <summary>The ports of a node, with the requested end points and, after the start, the bound ones.</summary>
internal sealed class NodePorts
{
    public NodePorts(NodeOptions options, NodeTls tls)
    {
        OrleansClients = new OrleansClients(options.OrleansGateway);
        ClientAddresses = PortAddress.Of(options.ListenClientUrls, tls.Client, tryServeOrleans: OrleansClients.TryServe);
        MetricsAddresses = PortAddress.Of(options.ListenMetricsUrls, tls.Client, servesHttp2: false);
        Peer = PortsOf(PortAddress.Of(options.ListenPeerUrls, tls.Peer, tryHandOver: TryHandOver));
    }

    /// <summary>Gets the URLs for clients, in the order of the settings.</summary>
    public IReadOnlyList<PortAddress> ClientAddresses { get; }

    /// <summary>Gets the URLs that serve only metrics and health.</summary>
    public IReadOnlyList<PortAddress> MetricsAddresses { get; }

    /// <summary>Gets the ports for clients, which serve gRPC and HTTP.</summary>
    public IReadOnlyList<SharedPort> Client => PortsOf(ClientAddresses);

    /// <summary>Gets the signal that the ports for clients are open.</summary>
    public TaskCompletionSource ClientsOpened { get; } = new();

    /// <summary>Gets the ports that serve only metrics and health.</summary>
    public IReadOnlyList<SharedPort> Metrics => PortsOf(MetricsAddresses);

    /// <summary>Gets the ports for other members and their silos.</summary>
    public IReadOnlyList<SharedPort> Peer { get; }

    /// <summary>Gets the connections of other silos, which arrive on the peer ports.</summary>
    public SiloConnections SiloConnections { get; } = new();

    /// <summary>Gets the Orleans clients, which arrive on the client ports.</summary>
    public OrleansClients OrleansClients { get; }

    /// <summary>Gets or sets the network of this member, which takes the members' direct connections on the peer ports.</summary>
    public PeerNetwork? Network { get; set; }

    private bool TryHandOver(ConnectionContext connection) =>
        Network?.TryAccept(connection) == true || SiloConnections.TryHandOver(connection);

    private static SharedPort[] PortsOf(IReadOnlyList<PortAddress> addresses) =>
        [.. addresses.Select(static address => address.Port).Distinct()];
}
