using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Wraps the transforms of a route. It restores the client's spelling of the path, and reports the response headers to circuit breaker and
/// outlier ejection as soon as they arrive. Any thread.
/// </summary>
internal sealed class UpstreamTransformer(HttpTransformer transforms, OutlierEjection outliers) : HttpTransformer
{
    /// <inheritdoc/>
    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        await transforms.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        var request = httpContext.Request;
        proxyRequest.RequestUri = RequestTarget.Restore(
            proxyRequest.RequestUri ?? RequestUtilities.MakeDestinationAddress(destinationPrefix, request.Path, request.QueryString),
            request);
    }

    /// <inheritdoc/>
    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is not null)
        {
            InstanceResponse.Report(httpContext, (int)proxyResponse.StatusCode, outliers);
        }

        var hasBody = await transforms.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        InstanceResponse.RemoveForbiddenLength(httpContext.Response);
        return hasBody;
    }

    /// <inheritdoc/>
    public override ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken) =>
        transforms.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);
}
