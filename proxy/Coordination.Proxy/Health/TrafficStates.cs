using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Attaches the observations of instances and services to YARP's objects, with which they end. Any thread.</summary>
internal static class TrafficStates
{
    private static readonly ConditionalWeakTable<DestinationState, InstanceState> Instances = [];
    private static readonly ConditionalWeakTable<ClusterState, ServiceTraffic> Services = [];

    public static InstanceState Of(DestinationState destination) => Instances.GetValue(destination, static _ => new());

    public static ServiceTraffic Of(ClusterState cluster) => Services.GetValue(cluster, static _ => new());
}
