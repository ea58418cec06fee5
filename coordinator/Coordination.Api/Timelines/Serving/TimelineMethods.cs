using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Timelines.Serving;

/// <summary>The Timelines service's methods by their names in the protocol, and their routes.</summary>
internal sealed class TimelineMethods(TimelineService service, CallSetup calls) : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Timelines, context, calls);
        methods.Unary(
            "GetTimeline", GetTimelineRequest.Parser, GetTimelineResponse.Parser, service.GetAsync,
            HttpRoute.Get(HttpRoutes.Prefix + "/timeline"));
        methods.Unary(
            "ListTimelines", ListTimelinesRequest.Parser, ListTimelinesResponse.Parser, service.ListAsync,
            HttpRoute.Get(HttpRoutes.Prefix + "/timelines"));
    }
}
