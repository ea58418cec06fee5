using System.Net;

namespace Coordination.Proxy;

/// <summary>A target of forwarded connections: an instance of a service, or a member of the store's cluster. Any thread.</summary>
internal interface IRelayTarget
{
    /// <summary>Gets its name in the log.</summary>
    string Name { get; }

    /// <summary>Gets its address.</summary>
    EndPoint Address { get; }

    /// <summary>Gets the number of connections to it.</summary>
    ConnectionCount Connections { get; }

    /// <summary>
    /// Gets a token that is cancelled when the target has failed. Its connections are closed then, so that clients reconnect.
    /// </summary>
    CancellationToken FailureToken { get; }

    /// <summary>Gets the version of the PROXY header that it expects, 1 or 2; 0 for none.</summary>
    int ProxyProtocol => 0;

    /// <summary>Records whether it accepted a connection.</summary>
    void Report(bool isConnected);
}
