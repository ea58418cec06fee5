using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Applications;

/// <summary>The Budgets service's methods by their names in the protocol, and their routes.</summary>
internal sealed class UsageMethods(UsageService service, CallSetup calls) : IServiceMethods
{
    private const string Applications = HttpRoutes.Prefix + "/applications";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Budgets, context, calls);
        methods.Unary("ListUsage", ListUsageRequest.Parser, ListUsageResponse.Parser, service.ListAsync, HttpRoute.Get(Applications));
        methods.Unary(
            "ListOwnedLeases", ListOwnedLeasesRequest.Parser, ListOwnedLeasesResponse.Parser,
            MethodAccess.Root, service.ListLeasesAsync, HttpRoute.Get(Applications + "/{application}/leases"));
    }
}
