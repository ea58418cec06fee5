using System.Globalization;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Refuses requests for another cluster: the member's side of <see cref="ClusterGuard"/>. Thread-safe.</summary>
internal sealed class ExpectedCluster(NodeIdentity identity, LeaderMonitor leaders)
{
    private readonly string _id = identity.ClusterId.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Names this cluster in the response if the request has the header. Returns whether to serve the request.</summary>
    public bool TryAdmit(IFeatureCollection features)
    {
        if (!features.GetRequiredFeature<IHttpRequestFeature>().Headers.TryGetValue(ClusterGuard.Header, out var expected))
        {
            return true;
        }

        var response = features.GetRequiredFeature<IHttpResponseFeature>();
        response.Headers[ClusterGuard.Header] = leaders.HasLeader ? _id : _id + ClusterGuard.NoLeader;
        if (expected == _id || expected == ClusterGuard.Any)
        {
            return true;
        }

        response.StatusCode = StatusCodes.Status412PreconditionFailed;
        return false;
    }
}
