namespace Coordination.Server;

/// <summary>The Orleans clients that can connect to the client ports of a node with a silo.</summary>
public enum OrleansGateway
{
    /// <summary>The gateway accepts only clients with a loopback address.</summary>
    Loopback,

    /// <summary>The gateway accepts clients from any address.</summary>
    All,

    /// <summary>The gateway is disabled.</summary>
    Off,
}
