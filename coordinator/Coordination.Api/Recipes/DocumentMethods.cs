using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Recipes;

/// <summary>The Configuration service's methods by their names in the protocol, and their routes.</summary>
internal sealed class DocumentMethods(ServicePerUser<DocumentService> services, CallSetup calls) : IServiceMethods
{
    private const string Document = HttpRoutes.Prefix + "/config/{name}";
    private const string Gray = Document + "/gray";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Configuration, context, calls);
        methods.Unary(
            "PutDocument", PutDocumentRequest.Parser, PutDocumentResponse.Parser,
            (request, caller) => services.For(caller).PutAsync(request), HttpRoute.Put(Document));
        methods.Unary(
            "GetDocument", GetDocumentRequest.Parser, DocumentVersion.Parser,
            (request, caller) => services.For(caller).GetAsync(request), HttpRoute.Get(Document));
        methods.Unary(
            "GetHistory", GetHistoryRequest.Parser, GetHistoryResponse.Parser,
            (request, caller) => services.For(caller).GetHistoryAsync(request), HttpRoute.Get(Document + "/history"));
        methods.Unary(
            "Rollback", RollbackRequest.Parser, RollbackResponse.Parser,
            (request, caller) => services.For(caller).RollbackAsync(request), HttpRoute.Post(Document + "/rollback"));
        methods.Unary(
            "SetGrayRelease", SetGrayReleaseRequest.Parser, SetGrayReleaseResponse.Parser,
            (request, caller) => services.For(caller).SetGrayReleaseAsync(request), HttpRoute.Put(Gray));
        methods.Unary(
            "PromoteGrayRelease", PromoteGrayReleaseRequest.Parser, PromoteGrayReleaseResponse.Parser,
            (request, caller) => services.For(caller).PromoteGrayReleaseAsync(request), HttpRoute.Post(Gray + "/promote"));
        methods.Unary(
            "ClearGrayRelease", ClearGrayReleaseRequest.Parser, ClearGrayReleaseResponse.Parser,
            (request, caller) => services.For(caller).ClearGrayReleaseAsync(request), HttpRoute.Delete(Gray));
        methods.Unary(
            "ExplainRoute", ExplainRouteRequest.Parser, ExplainRouteResponse.Parser,
            (request, caller) =>
            {
                // The work grows faster than the document, so an ordinary user could exhaust the member with it.
                caller.CheckRoot();
                return services.For(caller).ExplainRouteAsync(request);
            },
            HttpRoute.Post(Document + "/explain"));
        methods.ServerStream(
            "WatchDocument", GetDocumentRequest.Parser, DocumentVersion.Parser,
            (request, responses, caller, left) => services.For(caller).WatchAsync(request, responses, left),
            HttpRoute.Get(Document + "/watch"), isWatch: true);
    }
}
