using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Directories;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Calls;

/// <summary>Refuses requests for another cluster: the member's side of <see cref="ClusterGuard"/>. Thread-safe.</summary>
internal sealed class ExpectedCluster(NodeIdentity identity, LeaderMonitor leaders, Incarnation? incarnation)
{
    private readonly ClusterName _name = incarnation is { IsBootstrap: false }
        ? ClusterName.OfRestore(identity.ClusterId, incarnation.Term)
        : ClusterName.OfBootstrap(identity.ClusterId, incarnation?.Id ?? 0);

    private string Responder => field ??= $"{_name}{ClusterGuard.Member}{identity.MemberId:x}";

    /// <summary>Names this cluster in the response if the request has the header. Returns whether to serve the request.</summary>
    public bool TryAdmit(IFeatureCollection features)
    {
        if (!features.GetRequiredFeature<IHttpRequestFeature>().Headers.TryGetValue(ClusterGuard.Header, out var expected))
        {
            return true;
        }

        var response = features.GetRequiredFeature<IHttpResponseFeature>();
        response.Headers[ClusterGuard.Header] = leaders.HasLeader ? Responder : Responder + ClusterGuard.NoLeader;
        if (expected == ClusterGuard.Any || _name.Matches(expected))
        {
            return true;
        }

        response.StatusCode = StatusCodes.Status412PreconditionFailed;
        return false;
    }
}
