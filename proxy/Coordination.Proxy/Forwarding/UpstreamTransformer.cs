using System.Net;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Wraps the transforms of a route. It restores the client's spelling of the path, and reports the response headers to circuit breaker and
/// outlier ejection as soon as they arrive. Transforms nearly always complete synchronously, which needs no state machine. Any thread.
/// </summary>
internal sealed class UpstreamTransformer(HttpTransformer transforms) : HttpTransformer
{
    /// <inheritdoc/>
    public override ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        OtherUpgrades.RestoreMethod(httpContext, proxyRequest);
        var transforming = transforms.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        if (!transforming.IsCompletedSuccessfully)
        {
            return CompleteRequestLaterAsync(transforming, httpContext, proxyRequest, destinationPrefix);
        }

        CompleteRequest(httpContext, proxyRequest, destinationPrefix);
        return transforming;
    }

    /// <inheritdoc/>
    public override ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is not null && !TryAccept(httpContext, proxyResponse))
        {
            return new(false);
        }

        var transforming = transforms.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        return transforming.IsCompletedSuccessfully && httpContext.Response is { StatusCode: StatusCodes.Status200OK } response
            && !IsEventStream(response)
            ? transforming
            : CompleteResponseAsync(transforming, httpContext.Response, proxyResponse);
    }

    /// <inheritdoc/>
    public override ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken) =>
        transforms.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);

    private static async ValueTask CompleteRequestLaterAsync(
        ValueTask transforming, HttpContext context, HttpRequestMessage sent, string destinationPrefix)
    {
        await transforming;
        CompleteRequest(context, sent, destinationPrefix);
    }

    private static void CompleteRequest(HttpContext context, HttpRequestMessage sent, string destinationPrefix)
    {
        var (request, recorder) = (context.Request, AttemptRecorder.Find(context));
        sent.RequestUri = RequestTarget.Restore(
            sent.RequestUri ?? RequestUtilities.MakeDestinationAddress(destinationPrefix, request.Path, request.QueryString), request);
        OtherUpgrades.Offer(context, sent);
        var selection = recorder is { HasCall: true } ? InstanceSelection.Find(context) : null;
        LeaderHeader.Set(sent, selection?.LeaderToken);
        if (selection?.Port is null && recorder?.Proxied.ProxiedDestination is { } destination)
        {
            InstancePathBase.Add(sent, destination);
        }
    }

    /// <summary>Records a response. Returns false if it is discarded, because the request goes to the next leader.</summary>
    private static bool TryAccept(HttpContext context, HttpResponseMessage received)
    {
        var status = (int)received.StatusCode;
        if (AttemptRecorder.Find(context) is { } recorder)
        {
            recorder.Response = InstanceResponse.Of(status);
            if (InstanceGuard.IsGuarded(recorder.Service.Policy))
            {
                context.Features.Get<CircuitAttempt>()?.OnResponse(context, CallOutcomes.OfResponse(received));
            }

            recorder.Respond(context, received);
        }

        if (status == ServiceLeader.RefusedStatus && InstanceSelection.Find(context) is { LeaderToken: not null } selection)
        {
            selection.IsRefused = true;
            return false;
        }

        UnusualResponses.Repair(received);
        return true;
    }

    private static async ValueTask<bool> CompleteResponseAsync(
        ValueTask<bool> transforming, HttpResponse response, HttpResponseMessage? received)
    {
        var hasBody = await transforming;
        hasBody &= UnusualResponses.Complete(received, response);

        // YARP sends the headers with the first data, which a stream of events may not have for a long time.
        if (hasBody && received?.StatusCode == HttpStatusCode.OK && IsEventStream(response))
        {
            // After an exception, YARP would try to replace a response that has begun.
            await response.Body.FlushAsync(CancellationToken.None);
        }

        return hasBody;
    }

    private static bool IsEventStream(HttpResponse response) =>
        response.ContentType?.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) == true;
}
