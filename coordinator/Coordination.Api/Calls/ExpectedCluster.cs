using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Directories;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Refuses requests for another cluster: the member's side of <see cref="ClusterGuard"/>. Thread-safe.</summary>
internal sealed class ExpectedCluster
{
    private readonly LeaderMonitor _leaders;
    private readonly ClusterName _cluster;
    private readonly string _name;

    public ExpectedCluster(NodeIdentity identity, LeaderMonitor leaders, Incarnation? incarnation)
    {
        _leaders = leaders;
        _cluster = new ClusterName($"{identity.ClusterId:x}", incarnation is { IsBootstrap: false } ? (long)incarnation.Term : 0);
        _name = _cluster.ToString();
    }

    /// <summary>Names this cluster in the response if the request has the header. Returns whether to serve the request.</summary>
    public bool TryAdmit(IFeatureCollection features)
    {
        if (!features.GetRequiredFeature<IHttpRequestFeature>().Headers.TryGetValue(ClusterGuard.Header, out var expected))
        {
            return true;
        }

        var response = features.GetRequiredFeature<IHttpResponseFeature>();
        response.Headers[ClusterGuard.Header] = _leaders.HasLeader ? _name : _name + ClusterGuard.NoLeader;
        if (expected == _name || expected == ClusterGuard.Any || _cluster.Matches(ClusterName.Parse(expected.ToString())))
        {
            return true;
        }

        response.StatusCode = StatusCodes.Status412PreconditionFailed;
        return false;
    }
}
