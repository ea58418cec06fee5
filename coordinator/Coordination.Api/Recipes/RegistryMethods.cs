using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Recipes;

/// <summary>The Services service's methods by their names in the protocol, and their routes.</summary>
internal sealed class RegistryMethods(ServicePerUser<RegistryService> services, CallSetup calls) : IServiceMethods
{
    private const string All = HttpRoutes.Prefix + "/services";
    private const string One = All + "/{name}/instances/{id}";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Registry, context, calls);
        methods.Unary(
            "Register", RegisterRequest.Parser, RegisterResponse.Parser,
            (request, caller) => services.For(caller).RegisterAsync(request), HttpRoute.Put(One));
        methods.Unary(
            "Heartbeat", HeartbeatRequest.Parser, HeartbeatResponse.Parser,
            (request, caller) => services.For(caller).HeartbeatAsync(request), HttpRoute.Post(One + "/heartbeat"));
        methods.Unary(
            "Drain", DrainRequest.Parser, DrainResponse.Parser,
            (request, caller) => services.For(caller).DrainAsync(request), HttpRoute.Post(One + "/drain"));
        methods.Unary(
            "UpdateInstance", UpdateInstanceRequest.Parser, UpdateInstanceResponse.Parser,
            (request, caller) => services.For(caller).UpdateAsync(request), HttpRoute.Post(One + "/update"));
        methods.Unary(
            "Deregister", DeregisterRequest.Parser, DeregisterResponse.Parser,
            (request, caller) => services.For(caller).DeregisterAsync(request), HttpRoute.Delete(One));
        methods.Unary(
            "GetInstance", GetInstanceRequest.Parser, GetInstanceResponse.Parser,
            (request, caller) => services.For(caller).GetInstanceAsync(request), HttpRoute.Get(One));
        methods.Unary(
            "Query", QueryRequest.Parser, QueryResponse.Parser,
            (request, caller) => services.For(caller).QueryAsync(request), HttpRoute.Get(All + "/{name}"));
        methods.Unary(
            "ListNames", ListNamesRequest.Parser, ListNamesResponse.Parser,
            (request, caller) => services.For(caller).ListNamesAsync(request), HttpRoute.Get(All));
        methods.ServerStream(
            "Watch", QueryRequest.Parser, InstanceChanges.Parser,
            (request, responses, caller, left) => services.For(caller).WatchAsync(request, responses, left),
            HttpRoute.Get(All + "/{name}/watch"), isWatch: true);
    }
}
