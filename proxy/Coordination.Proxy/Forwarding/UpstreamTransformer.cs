using System.Net;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Wraps the transforms of a route. It restores the client's spelling of the path, and reports the response headers to circuit breaker and
/// outlier ejection as soon as they arrive. Any thread.
/// </summary>
internal sealed class UpstreamTransformer(HttpTransformer transforms) : HttpTransformer
{
    /// <inheritdoc/>
    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        OtherUpgrades.RestoreMethod(httpContext, proxyRequest);
        await transforms.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        var request = httpContext.Request;
        proxyRequest.RequestUri = RequestTarget.Restore(
            proxyRequest.RequestUri ?? RequestUtilities.MakeDestinationAddress(destinationPrefix, request.Path, request.QueryString),
            request);
        OtherUpgrades.Offer(httpContext, proxyRequest);
        var selection = InstanceSelection.Find(httpContext);
        LeaderHeader.Set(proxyRequest, selection?.LeaderToken);
        if (selection?.Port is null && httpContext.GetReverseProxyFeature().ProxiedDestination is { } destination)
        {
            InstancePathBase.Add(proxyRequest, destination);
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is not null)
        {
            var status = (int)proxyResponse.StatusCode;
            InstanceResponse.Set(httpContext, status);
            httpContext.Features.Get<CircuitAttempt>()?.OnResponse(httpContext, status);
            AttemptRecorder.Find(httpContext)?.End(httpContext, proxyResponse);
            if (status == ServiceLeader.RefusedStatus && InstanceSelection.Find(httpContext) is { LeaderToken: not null } selection)
            {
                // The response is discarded, and the request goes to the next leader.
                selection.IsRefused = true;
                return false;
            }

            UnusualResponses.Repair(proxyResponse);
        }

        var hasBody = await transforms.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        hasBody &= UnusualResponses.Complete(proxyResponse, httpContext.Response);

        // YARP sends the headers with the first data, which a stream of events may not have for a long time.
        if (hasBody && proxyResponse?.StatusCode == HttpStatusCode.OK
            && httpContext.Response.ContentType?.StartsWith("text/event-stream", StringComparison.OrdinalIgnoreCase) == true)
        {
            // After an exception, YARP would try to replace a response that has begun.
            await httpContext.Response.Body.FlushAsync(CancellationToken.None);
        }

        return hasBody;
    }

    /// <inheritdoc/>
    public override ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken) =>
        transforms.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);
}
