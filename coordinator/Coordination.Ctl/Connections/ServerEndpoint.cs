using Coordination.Client;

namespace Coordination.Ctl.Connections;

/// <summary>One of the servers in <c>--endpoints</c>.</summary>
/// <param name="Name">The address as it was written.</param>
/// <param name="Calls">The server's services.</param>
internal sealed record ServerEndpoint(string Name, Endpoint Calls);
