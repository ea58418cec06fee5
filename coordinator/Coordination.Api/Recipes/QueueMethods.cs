using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Recipes;

/// <summary>The Queues service's methods by their names in the protocol, and their routes.</summary>
internal sealed class QueueMethods(ServicePerUser<QueueService> services, RevisionTimes times, CallSetup calls) : IServiceMethods
{
    private const string Queue = HttpRoutes.Prefix + "/queues/{name}";
    private const string Claim = Queue + "/claims/{claim_id}";
    private const string Letters = Queue + "/dead-letters";

    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Queues, context, calls);
        methods.Unary(
            "Enqueue", EnqueueRequest.Parser, EnqueueResponse.Parser,
            (request, caller) => services.For(caller).EnqueueAsync(request), HttpRoute.Post(Queue + "/messages"));
        methods.Wait(
            "Claim", ClaimRequest.Parser, ClaimResponse.Parser,
            (request, caller, left) => services.For(caller).ClaimAsync(request, left), HttpRoute.Post(Queue + "/claims"));
        methods.Unary(
            "Acknowledge", AcknowledgeRequest.Parser, AcknowledgeResponse.Parser,
            (request, caller) => services.For(caller).AcknowledgeAsync(request), HttpRoute.Delete(Claim));
        methods.Unary(
            "Release", ReleaseRequest.Parser, ReleaseResponse.Parser,
            (request, caller) => services.For(caller).ReleaseAsync(request), HttpRoute.Post(Claim + "/release"));
        methods.Unary(
            "Extend", ExtendRequest.Parser, ExtendResponse.Parser,
            (request, caller) => services.For(caller).ExtendAsync(request), HttpRoute.Post(Claim + "/extend"));
        methods.Unary(
            "GiveUp", GiveUpRequest.Parser, GiveUpResponse.Parser,
            (request, caller) => services.For(caller).GiveUpAsync(request), HttpRoute.Post(Claim + "/give-up"));
        methods.Unary(
            "Count", CountRequest.Parser, CountResponse.Parser,
            (request, caller) => services.For(caller).CountAsync(request), HttpRoute.Get(Queue));
        methods.Unary(
            "ListQueues", ListQueuesRequest.Parser, ListQueuesResponse.Parser,
            (request, caller) => services.For(caller).ListAsync(request), HttpRoute.Get(HttpRoutes.Prefix + "/queues"));
        methods.Unary(
            "ListMessages", ListMessagesRequest.Parser, ListMessagesResponse.Parser,
            (request, caller) => services.For(caller).ListMessagesAsync(request, times), HttpRoute.Get(Queue + "/messages"));
        methods.Unary(
            "RequeueAll", RequeueAllRequest.Parser, RequeueAllResponse.Parser,
            (request, caller) => services.For(caller).RequeueAllAsync(request), HttpRoute.Post(Queue + "/requeue"));
        methods.Unary(
            "ListDeadLetters", ListDeadLettersRequest.Parser, ListDeadLettersResponse.Parser,
            (request, caller) => services.For(caller).ListDeadLettersAsync(request), HttpRoute.Get(Letters));
        methods.Unary(
            "Requeue", RequeueRequest.Parser, RequeueResponse.Parser,
            (request, caller) => services.For(caller).RequeueAsync(request), HttpRoute.Post(Letters + "/{sequence}/requeue"));
        methods.Unary(
            "DeleteDeadLetter", DeleteDeadLetterRequest.Parser, DeleteDeadLetterResponse.Parser,
            (request, caller) => services.For(caller).DeleteDeadLetterAsync(request), HttpRoute.Delete(Letters + "/{sequence}"));
    }
}
