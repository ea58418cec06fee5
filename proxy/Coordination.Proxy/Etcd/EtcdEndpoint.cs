using System.Net;

namespace Coordination.Proxy;

/// <summary>A member of etcd as the target of a proxy. Any thread.</summary>
/// <param name="host">The host name or address.</param>
/// <param name="port">The port.</param>
/// <param name="report">Called with the result of each connection.</param>
internal sealed class EtcdEndpoint(string host, int port, Action<EtcdEndpoint, bool> report) : IRelayTarget
{
    /// <inheritdoc/>
    public string Name => $"{host}:{port}";

    public string Host => host;

    /// <inheritdoc/>
    public EndPoint Address { get; } =
        IPAddress.TryParse(host.Trim('[', ']'), out var address) ? new IPEndPoint(address, port) : new DnsEndPoint(host, port);

    /// <inheritdoc/>
    public ConnectionCount Connections { get; } = new();

    /// <inheritdoc/>
    public CancellationToken FailureToken => CancellationToken.None;

    /// <summary>Gets or sets the time at which the endpoint failed; null while it is used.</summary>
    public DateTimeOffset? FailedAt { get; set; }

    /// <inheritdoc/>
    public void Report(bool isConnected) => report(this, isConnected);
}
