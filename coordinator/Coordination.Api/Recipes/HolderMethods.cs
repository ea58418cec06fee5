using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Recipes;

/// <summary>The methods of the services Locks and Elections by their names in the protocol, and their routes.</summary>
internal sealed class HolderMethods(ServicePerUser<HolderService> services, CallSetup calls) : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        Bind(
            new MethodBinder(ServiceNames.SessionLocks, context, calls), "locks/",
            ("AcquireLock", "/acquire"), ("ReleaseLock", "/release"), "GetHolder");
        Bind(
            new MethodBinder(ServiceNames.SessionElections, context, calls), "elections/",
            ("Campaign", "/campaign"), ("Resign", "/resign"), "GetLeader");
    }

    private void Bind(
        MethodBinder methods, string prefix, (string Name, string Path) acquire, (string Name, string Path) release, string get)
    {
        var one = $"{HttpRoutes.Prefix}/{prefix}{{name}}";
        methods.Wait(
            acquire.Name, AcquireRequest.Parser, AcquireResponse.Parser,
            (request, caller, left) => services.For(caller).AcquireAsync(prefix, request, left), HttpRoute.Post(one + acquire.Path));
        methods.Unary(
            release.Name, ReleaseHoldRequest.Parser, ReleaseHoldResponse.Parser,
            (request, caller) => services.For(caller).ReleaseAsync(prefix, request), HttpRoute.Post(one + release.Path));
        methods.Wait(
            get, GetHolderRequest.Parser, GetHolderResponse.Parser,
            (request, caller, left) => services.For(caller).GetAsync(prefix, request, left), HttpRoute.Get(one));
    }
}
