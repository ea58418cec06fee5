using System.Globalization;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Directories;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Refuses requests for another cluster: the member's side of <see cref="ClusterGuard"/>. Thread-safe.</summary>
internal sealed class ExpectedCluster(NodeIdentity identity, LeaderMonitor leaders, Incarnation? incarnation)
{
    private readonly string _id = identity.ClusterId.ToString("x", CultureInfo.InvariantCulture);
    private readonly string? _restored = incarnation is { IsBootstrap: false } ? $"{incarnation.Term}" : null;

    /// <summary>Names this cluster in the response if the request has the header. Returns whether to serve the request.</summary>
    public bool TryAdmit(IFeatureCollection features)
    {
        if (!features.GetRequiredFeature<IHttpRequestFeature>().Headers.TryGetValue(ClusterGuard.Header, out var expected))
        {
            return true;
        }

        var response = features.GetRequiredFeature<IHttpResponseFeature>();
        response.Headers[ClusterGuard.Header] = leaders.HasLeader ? _id : _id + ClusterGuard.NoLeader;
        if (_restored is not null)
        {
            response.Headers[ClusterGuard.RestoredHeader] = _restored;
        }

        if (expected == _id || expected == ClusterGuard.Any)
        {
            return true;
        }

        response.StatusCode = StatusCodes.Status412PreconditionFailed;
        return false;
    }
}
