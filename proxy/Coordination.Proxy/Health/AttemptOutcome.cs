using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Translates what YARP reports about an attempt to a <see cref="CallOutcome"/>.</summary>
internal static class AttemptOutcome
{
    /// <summary>Returns the outcome of an attempt that has ended, including its body and trailers.</summary>
    public static CallOutcome Of(HttpContext context)
    {
        if (InstanceResponse.Find(context) is { } response)
        {
            return IsBroken(context) ? CallOutcome.ServerError : CallOutcomes.OfStatus(response.Status, FindGrpcStatus(context));
        }

        // If the client is still sending the request, the client may be the slow one.
        var body = context.Request.Body as ObservedBody;
        var isUploading = body is { IsUnfinished: true };
        return context.Features.Get<IForwarderErrorFeature>() switch
        {
            null or { Exception: SuspectWaitException } => CallOutcome.Unknown,
            _ when context.Features.Get<Attempt>() is { IsTimedOut: true } => isUploading ? CallOutcome.Unknown : CallOutcome.Unanswered,
            { Error: ForwarderError.RequestTimedOut } when !isUploading && !IsSubscription(context.Request) => CallOutcome.Unanswered,
            { Error: ForwarderError.RequestCanceled } when !isUploading => CallOutcome.Abandoned,

            // An instance may close the connection during an upload to reject it. If it has really failed, the next request shows that.
            { Error: ForwarderError.Request } failure when body is not { IsRejected: true } => CallOutcomes.OfException(failure.Exception),
            _ => CallOutcome.Unknown,
        };
    }

    /// <summary>Returns whether the instance failed to respond; null if the attempt says nothing about it.</summary>
    public static bool? IsFailed(HttpContext context) =>
        InstanceResponse.Find(context) is not null ? false : Of(context).IsOutage() ? true : null;

    /// <summary>Returns whether the instance aborted its response, or paused it until the idle timeout.</summary>
    public static bool IsBroken(HttpContext context) =>
        context.Features.Get<IForwarderErrorFeature>() is { Error: ForwarderError.ResponseBodyDestination } && !IsPlannedEnd(context);

    /// <summary>Returns the status of a gRPC call. A response without messages has it in the headers.</summary>
    public static string? FindGrpcStatus(HttpContext context) =>
        (string?)context.Response.Headers.GrpcStatus
            ?? (IsPlannedEnd(context) ? null : (string?)context.Features.Get<IHttpResponseTrailersFeature>()?.Trailers?.GrpcStatus);

    /// <inheritdoc cref="CallOutcomes.IsSubscription"/>
    public static bool IsSubscription(HttpRequest request) =>
        CallOutcomes.IsSubscription(request.ContentType, request.Headers.GrpcTimeout.Count > 0, request.Headers.Accept);

    /// <summary>A subscription never completes, so every deployment has to cut it. Its client reconnects.</summary>
    private static bool IsPlannedEnd(HttpContext context) =>
        context.Features.Get<IReverseProxyFeature>()?.ProxiedDestination is { } instance
        && DrainingReserve.IsDraining(instance)
        && (IsSubscription(context.Request) || CallOutcomes.IsEventStream(context.Response.ContentType));
}
