using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Administration;

/// <summary>The Folders service's methods by their names in the protocol, and their routes.</summary>
internal sealed class FolderMethods(FolderService service, CallSetup calls) : IServiceMethods
{
    private const string Keys = HttpRoutes.Prefix + "/keys";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Folders, context, calls);
        methods.Unary("ListFolder", ListFolderRequest.Parser, ListFolderResponse.Parser, service.ListAsync, HttpRoute.Get(Keys));
        methods.Unary(
            "ListParts", ListPartsRequest.Parser, ListPartsResponse.Parser,
            MethodAccess.User, service.ListPartsAsync, HttpRoute.Get(Keys + "/parts"));
        methods.Unary(
            "GetRevisions", GetRevisionsRequest.Parser, GetRevisionsResponse.Parser,
            service.GetRevisionsAsync, HttpRoute.Get(Keys + "/revisions"));
    }
}
