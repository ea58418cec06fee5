using Coordination.Silo.Connections;

namespace Coordination.Silo.Gateway;

/// <summary>The settings of a silo's gateway, to which Orleans clients connect.</summary>
/// <param name="Connections">The connections of clients, which arrive on the node's ports.</param>
/// <param name="Port">The number of one of these ports, for the membership table.</param>
/// <param name="MessageBytesMax">The limit of a client's message.</param>
public sealed record SiloGatewayOptions(SiloConnections Connections, int Port, int MessageBytesMax);
