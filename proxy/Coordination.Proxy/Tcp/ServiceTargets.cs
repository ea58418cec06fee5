using System.Net;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Selects an instance of a service for a connection, with the same roles, traffic split, zones, load balancing and health as for
/// requests. Hashing always uses the client's address. Any thread.
/// </summary>
internal sealed class ServiceTargets(
    TcpSelection selection,
    IProxyStateLookup state,
    InstancePicker picker,
    OutlierEjection outliers,
    ServiceLeaders leaders,
    ConnectionCloser closer,
    ConnectionCounts connections,
    ServiceFailures failures,
    ProxyMetrics metrics,
    AddressGuards guards) : ITargetSource
{
    /// <inheritdoc/>
    public async ValueTask<IRelayTarget?> ChooseAsync(
        IPAddress client, IReadOnlyList<IRelayTarget> tried, CancellationToken cancellationToken)
    {
        try
        {
            while (await ChooseByRoleAsync(client, tried, cancellationToken) is InstanceTarget target)
            {
                if (!await target.IsSuspectAsync(cancellationToken))
                {
                    return target;
                }

                tried = [.. tried, target];
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The proxy stops.
        }

        return null;
    }

    /// <inheritdoc/>
    public IRelayTarget? Choose(IPAddress client, IReadOnlyList<IRelayTarget> tried)
    {
        if (!state.TryGetCluster(selection.Service, out var cluster))
        {
            return null;
        }

        var policy = ClusterPolicy.Of(cluster.Model.Config);
        var leaderId = (selection.Role ?? policy.Role) == InstanceRole.Follower ? leaders.Find(cluster.ClusterId)?.Id : null;
        var available = Without(InstanceSelection.Select(cluster, selection.Role ?? policy.Role, leaderId, selection.Port), tried);
        var key = policy is { Balancing: BalancingAlgorithm.Hash, Hash: not null } ? TextOf(client) : null;
        return picker.Pick(cluster, policy, available, key) is { } destination ? FindTarget(cluster, policy, destination, null) : null;
    }

    /// <inheritdoc/>
    public void Report(RelayOutcome outcome)
    {
        if (outcome == RelayOutcome.Connected)
        {
            failures.CountSuccess(selection.Service);
            return;
        }

        var failure = outcome == RelayOutcome.NoTarget ? HiddenFailure.NoTcpTarget : HiddenFailure.TcpLimit;
        failures.CountError(selection.Service, failure.Cause);
        metrics.OnHiddenFailure(selection.Service, failure);
    }

    private async ValueTask<IRelayTarget?> ChooseByRoleAsync(
        IPAddress client, IReadOnlyList<IRelayTarget> tried, CancellationToken cancellationToken)
    {
        var policy = state.TryGetCluster(selection.Service, out var cluster)
            ? ClusterPolicy.Of(cluster.Model.Config)
            : ServicePolicy.Default;
        if (cluster is null || (selection.Role ?? policy.Role) != InstanceRole.Leader)
        {
            return Choose(client, tried);
        }

        var search = (tried is [InstanceTarget first, ..] ? first.Search : null)
            ?? new LeaderSearch(leaders, cluster, policy.LeaderWait ?? ServiceLeader.WaitDefault);
        return await search.NextAsync(cancellationToken) is var (leader, _) ? FindTarget(cluster, policy, leader, search) : null;
    }

    private InstanceTarget? FindTarget(ClusterState cluster, ServicePolicy policy, DestinationState destination, LeaderSearch? search) =>
        DestinationTraits.FindAddress(destination, selection.Port) is { } url && !ProtectedPorts.Contains(policy, destination, url)
            ? new InstanceTarget(cluster, destination, url, connections.Of(destination), outliers, guards)
            {
                Search = search,
                ProxyProtocol = policy.ProxyProtocol ?? 0,
                FailureToken = closer.GetToken(
                    cluster.ClusterId, destination, url, untilNextLeader: search is not null && policy.CloseFormerLeader != false,
                    untilCritical: policy.CloseCritical == true),
            }
            : null;

    private static string TextOf(IPAddress client) => (client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client).ToString();

    private static IReadOnlyList<DestinationState> Without(IReadOnlyList<DestinationState> available, IReadOnlyList<IRelayTarget> tried) =>
        tried.Count == 0 ? available : [.. available.Where(destination => tried.All(target => target.Name != destination.DestinationId))];
}
