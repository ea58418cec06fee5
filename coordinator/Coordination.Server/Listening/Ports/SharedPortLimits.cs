using Coordination.Api.Admission;

namespace Coordination.Server.Listening.Ports;

/// <summary>The limits of a shared port for connections whose protocol is not known yet.</summary>
internal sealed record SharedPortLimits
{
    /// <summary>
    /// Gets the timeout for the first four bytes of a client, including its TLS handshake. Kestrel has all other timeouts.
    /// </summary>
    public TimeSpan FirstBytesTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the maximum number of silent connections. If there are more, the oldest is closed.</summary>
    public int SilentConnectionsMax { get; init; } = 4096;

    /// <summary>Gets the limit of open connections, which ports can share.</summary>
    public ConnectionLimit Connections { get; init; } = ConnectionLimit.ForClients();

    /// <summary>Gets the gate that delays TLS handshakes while the CPU is overloaded; null for none.</summary>
    public OverloadGate? Gate { get; init; }

    /// <summary>Gets the size of the queue of connections that Kestrel has not accepted yet, for each protocol.</summary>
    public int HandoverQueueMax { get; init; } = 512;
}
