using Coordination.Api.Calls;
using Coordination.Api.Gateway;
using Coordination.Api.Json;
using Coordination.Api.Locking;
using Coordination.Api.Watching;

namespace Coordination.Api;

/// <summary>Serves etcd's API and the recipes at the client ports of a host.</summary>
internal static class ApiEndpoints
{
    /// <summary>Serves all methods, and refuses every other call by its name.</summary>
    public static void MapApi(this IEndpointRouteBuilder endpoints)
    {
        endpoints.MapGrpcService<ApiService>();
        UnknownCalls.Map(endpoints);

        // Known since the services were mapped, which bound their methods.
        var routes = endpoints.ServiceProvider.GetRequiredService<HttpRoutes>();
        var watches = endpoints.ServiceProvider.GetRequiredService<WatchService>();
        routes.Add(GatewayWatch.Method, null, (http, _) => GatewayWatch.ServeAsync(watches, http));
        routes.Map(endpoints);
        endpoints.ServiceProvider.GetRequiredService<SessionSocketEndpoint>().Map(endpoints);
    }
}
