using System.Net;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>An instance of a service as a target of forwarded connections.</summary>
internal sealed class InstanceTarget(
    ClusterState cluster, DestinationState destination, string url, ConnectionCount connections, OutlierEjection outliers) : IRelayTarget
{
    /// <inheritdoc/>
    public string Name => destination.DestinationId;

    /// <inheritdoc/>
    public EndPoint Address { get; } = AddressOf(new Uri(url));

    /// <inheritdoc/>
    public ConnectionCount Connections => connections;

    /// <inheritdoc/>
    public CancellationToken FailureToken { get; init; }

    /// <inheritdoc/>
    public int ProxyProtocol { get; init; }

    /// <summary>Gets the search that has found this leader, for the next attempt of the same connection; null for other roles.</summary>
    public LeaderSearch? Search { get; init; }

    /// <inheritdoc/>
    public void Report(bool isConnected) => outliers.Count(cluster, destination, isFailed: !isConnected);

    private static EndPoint AddressOf(Uri url) => IPAddress.TryParse(url.Host.Trim('[', ']'), out var address)
        ? new IPEndPoint(address, url.Port)
        : new DnsEndPoint(url.Host, url.Port);
}
