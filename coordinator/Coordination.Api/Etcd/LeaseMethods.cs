using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Protocol.Etcd;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Etcd;

/// <summary>The Lease service's methods by their names in the protocol.</summary>
internal sealed class LeaseMethods(LeaseService service, CallSetup calls, TimeProvider time) : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Leases, context, calls);
        service.BoundGrant = methods.Unary("LeaseGrant", LeaseGrantRequest.Parser, LeaseGrantResponse.Parser, service.GrantAsync);
        service.BoundRevoke = methods.Unary("LeaseRevoke", LeaseRevokeRequest.Parser, LeaseRevokeResponse.Parser, service.RevokeAsync);
        methods.Unary("LeaseTimeToLive", LeaseTimeToLiveRequest.Parser, LeaseTimeToLiveResponse.Parser, service.TimeToLiveAsync);
        methods.Unary("LeaseLeases", LeaseLeasesRequest.Parser, LeaseLeasesResponse.Parser, service.LeasesAsync);
        methods.Duplex(
            "LeaseKeepAlive",
            LeaseKeepAliveRequest.Parser,
            LeaseKeepAliveResponse.Parser,
            MethodAccess.User,
            (requests, responses, caller, ended) => KeepAliveStream.RunAsync(
                requests, responses, (request, canWait) => service.KeepAliveAsync(request, caller, canWait), time, ended));
    }
}
