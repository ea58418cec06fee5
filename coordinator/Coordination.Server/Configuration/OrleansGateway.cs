namespace Coordination.Server;

/// <summary>The Orleans clients that can connect to the client ports of a node with a silo.</summary>
public enum OrleansGateway
{
    /// <summary>Those that connect from a loopback address.</summary>
    Loopback,

    /// <summary>All that reach a client port.</summary>
    All,

    /// <summary>None.</summary>
    Off,
}
