using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>What all attempts of a route share, so that a request neither copies it nor looks it up.</summary>
internal sealed record ServiceAttempts(
    ClusterState Cluster, ServicePolicy Policy, RequestDelegate Send, RetryBudget Budget, OutlierEjection Outliers, TimeProvider Time)
{
    public ServiceTraffic Traffic { get; } = TrafficStates.Of(Cluster);
}
