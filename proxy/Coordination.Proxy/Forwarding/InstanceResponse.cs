namespace Coordination.Proxy;

/// <summary>Marks a request whose current attempt got a response from an instance. There is one shared object for each status.</summary>
/// <param name="status">The status code.</param>
internal sealed class InstanceResponse(int status)
{
    private const int StatusMax = 999;

    private static readonly InstanceResponse[] All = [.. Enumerable.Range(0, StatusMax + 1).Select(status => new InstanceResponse(status))];

    public int Status => status;

    /// <summary>Records that response headers have arrived.</summary>
    public static void Set(HttpContext context, int status) => context.Features.Set(All[Math.Clamp(status, 0, StatusMax)]);

    /// <summary>Records that response headers have arrived, and tells circuit breaker and outlier ejection.</summary>
    public static void Report(HttpContext context, int status, OutlierEjection outliers)
    {
        Set(context, status);
        context.Features.Get<CircuitAttempt>()?.OnResponse(context, status);
        var proxied = context.GetReverseProxyFeature();
        outliers.Count(proxied.Route.Cluster!, proxied.ProxiedDestination!, isFailed: false);
    }

    /// <summary>
    /// Removes the length from a response whose status allows no content (RFC 9110, section 8.6). Kestrel would replace the response with
    /// an error, or never end it for a HEAD request over HTTP/2.
    /// </summary>
    public static void RemoveForbiddenLength(HttpResponse response)
    {
        if (response is { StatusCode: StatusCodes.Status204NoContent or StatusCodes.Status205ResetContent, HasStarted: false })
        {
            response.ContentLength = null;
        }
    }

    /// <summary>Returns the response to the current attempt, or null.</summary>
    public static InstanceResponse? Find(HttpContext context) => context.Features.Get<InstanceResponse>();

    /// <summary>Removes the mark for the next attempt.</summary>
    public static void Clear(HttpContext context) => context.Features.Set<InstanceResponse>(null);
}
