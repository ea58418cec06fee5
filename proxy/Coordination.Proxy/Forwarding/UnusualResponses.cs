using System.Net;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Adapts responses that nginx and HAProxy forward, and that Kestrel would refuse or YARP would shorten.</summary>
internal static class UnusualResponses
{
    /// <summary>Merges duplicate <c>Content-Length</c> headers (RFC 9110, section 8.6). Different values remain an error.</summary>
    public static void Repair(HttpResponseMessage response)
    {
        var headers = response.Content.Headers;
        if (headers.NonValidated.TryGetValues(HeaderNames.ContentLength, out var lengths) && lengths.Count > 1
            && lengths.Distinct().ToList() is [var length])
        {
            headers.Remove(HeaderNames.ContentLength);
            headers.TryAddWithoutValidation(HeaderNames.ContentLength, length);
        }
    }

    /// <summary>Completes the headers for the client. Returns false if the status allows no content.</summary>
    public static bool Complete(HttpResponseMessage? received, HttpResponse response)
    {
        // A 426 response must name the required protocol. HTTP/2 forbids the header.
        if (received?.StatusCode == HttpStatusCode.UpgradeRequired && HttpProtocol.IsHttp11(response.HttpContext.Request.Protocol)
            && received.Headers.NonValidated.TryGetValues(HeaderNames.Upgrade, out var protocols))
        {
            response.Headers.Upgrade = protocols.ToString();
        }

        // With a length or content, Kestrel would reset the connection, or never end the response to HEAD over HTTP/2.
        if (response is { StatusCode: StatusCodes.Status204NoContent or StatusCodes.Status205ResetContent, HasStarted: false })
        {
            response.ContentLength = null;
        }

        return response.StatusCode != StatusCodes.Status205ResetContent;
    }
}
