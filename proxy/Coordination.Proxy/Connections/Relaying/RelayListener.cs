using System.Net;

namespace Coordination.Proxy;

/// <summary>A port for TCP forwarding.</summary>
/// <param name="EndPoint">The address.</param>
/// <param name="Service">The service that gets the connections; null for the store.</param>
/// <param name="IdleMax">How long a connection may transfer no data.</param>
internal sealed record RelayListener(IPEndPoint EndPoint, string? Service, TimeSpan IdleMax)
{
    /// <summary>
    /// Gets how long the machine of a target may leave packets unanswered before the connection is closed; zero for the system's defaults.
    /// </summary>
    public TimeSpan SilenceMax { get; init; }

    /// <summary>Gets the receiver of PROXY headers from load balancers; null if the protocol is off.</summary>
    public ProxyHeaderReceiver? ProxyHeaders { get; init; }

    /// <summary>Gets the name of the target for messages.</summary>
    public string Purpose => Service ?? "the store";
}
