using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Recipes;

/// <summary>The Sessions service's methods by their names in the protocol, and their routes.</summary>
internal sealed class SessionMethods(ServicePerUser<SessionService> services, CallSetup calls) : IServiceMethods
{
    private const string All = HttpRoutes.Prefix + "/sessions";
    private const string One = All + "/{lease_id}";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Sessions, context, calls);
        methods.Unary(
            "OpenSession", OpenSessionRequest.Parser, SessionResponse.Parser,
            (request, caller) => services.For(caller).OpenAsync(request), HttpRoute.Post(All));
        methods.Unary(
            "RenewSession", SessionRequest.Parser, SessionResponse.Parser,
            (request, caller) => services.For(caller).RenewAsync(request), HttpRoute.Post(One + "/renew"));
        methods.Unary(
            "EndSession", SessionRequest.Parser, EndSessionResponse.Parser,
            (request, caller) => services.For(caller).EndAsync(request), HttpRoute.Delete(One));
    }
}
