using System.Net;
using System.Net.Sockets;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>An instance of a service as a target of forwarded connections.</summary>
internal sealed class InstanceTarget(
    ClusterState cluster, DestinationState destination, string url, ConnectionCount connections, OutlierEjection outliers,
    AddressGuards guards) : IRelayTarget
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
    public void Report(bool isConnected)
    {
        outliers.Count(cluster, destination, isConnected ? CallOutcome.Success : CallOutcome.Unreachable);
        if (!isConnected)
        {
            guards.Report(cluster.ClusterId, new Uri(url), new SocketException((int)SocketError.ConnectionRefused));
        }
    }

    /// <summary>Returns whether another process may have the address. That counts like a request's attempt.</summary>
    public async Task<bool> IsSuspectAsync(CancellationToken cancellationToken)
    {
        var refusal = guards.HasSuspects ? await guards.CheckAsync(cluster.ClusterId, new Uri(url), cancellationToken) : null;
        outliers.Count(cluster, destination, CallOutcomes.OfException(refusal));
        return refusal is not null;
    }

    private static EndPoint AddressOf(Uri url) => IPAddress.TryParse(url.Host.Trim('[', ']'), out var address)
        ? new IPEndPoint(address, url.Port)
        : new DnsEndPoint(url.Host, url.Port);
}
