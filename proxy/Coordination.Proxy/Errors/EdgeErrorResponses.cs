using System.Diagnostics;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Responds to requests that match no route or exceed a size limit, and logs and counts them. Any thread.</summary>
internal sealed class EdgeErrorResponses(ProxySettings settings, AccessLog log, ProxyMetrics metrics, RegistryReadiness readiness)
{
    /// <summary>The length of the separators in a header line: colon, space and line end.</summary>
    private const int HeaderOverhead = 4;

    /// <summary>The middleware before routing.</summary>
    public Task CheckAsync(HttpContext context, RequestDelegate next) =>
        (FindExcess(context) ?? FindInvalidHost(context)) is { } refusal ? RefuseAsync(context, refusal)
        : readiness.IsReady ? next(context)
        : CompleteDuringStartAsync(context, next);

    /// <summary>The middleware after routing. It leaves the requests for services to <see cref="RequestObserver"/>.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        FindRoute(context)?.Cluster is not null || context.Features.Get<RegistryReadiness>() is not null
            ? next(context)
            : CompleteAsync(context, next);

    /// <summary>Returns the response for an error status that no step has explained; null for any other response.</summary>
    public static ErrorResponse? FindMissing(HttpContext context) =>
        context.Response is { StatusCode: >= StatusCodes.Status400BadRequest and var status, HasStarted: false, ContentType: null }
        && InstanceResponse.Find(context) is null && !context.RequestAborted.IsCancellationRequested
            ? Of(status)
            : null;

    private async Task RefuseAsync(HttpContext context, ErrorResponse refusal)
    {
        var begin = Stopwatch.GetTimestamp();
        context.Response.StatusCode = refusal.Status;
        await ErrorResponses.WriteAsync(context, refusal);
        ReportUnrouted(context, refusal.Status, begin);
    }

    /// <summary>The readiness is checked before routing, and changes the status before this class writes a body.</summary>
    private Task CompleteDuringStartAsync(HttpContext context, RequestDelegate next)
    {
        context.Features.Set(readiness);
        return CompleteAsync(context, same => readiness.InvokeAsync(same, next));
    }

    private async Task CompleteAsync(HttpContext context, RequestDelegate next)
    {
        var begin = Stopwatch.GetTimestamp();
        await next(context);
        var status = context.Response.StatusCode;
        if (FindMissing(context) is { } missing)
        {
            await ErrorResponses.WriteAsync(context, missing);
        }

        if (status >= StatusCodes.Status400BadRequest && FindRoute(context) is null)
        {
            ReportUnrouted(context, status, begin);
        }
    }

    private static RouteModel? FindRoute(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<RouteModel>();

    private void ReportUnrouted(HttpContext context, int status, long begin)
    {
        metrics.OnUnrouted(status);
        ClientAddress.Record(context, [.. settings.Proxy.TrustedProxies]);
        log.WriteUnrouted(context, Stopwatch.GetElapsedTime(begin));
    }

    private ErrorResponse? FindExcess(HttpContext context)
    {
        var target = context.Features.Get<IHttpRequestFeature>()?.RawTarget;
        if (target?.Length > settings.RequestLineLimit)
        {
            return new ErrorResponse(
                StatusCodes.Status414UriTooLong, ProxyError.RequestDenied,
                $"The URL is longer than the {settings.RequestLineLimit} bytes that --request-line-limit allows.");
        }

        var length = 0;
        foreach (var (name, values) in context.Request.Headers)
        {
            foreach (var value in values)
            {
                length += name.Length + (value?.Length ?? 0) + HeaderOverhead;
            }
        }

        if (length <= settings.RequestHeadersLimit)
        {
            return null;
        }

        return new ErrorResponse(
            StatusCodes.Status431RequestHeaderFieldsTooLarge, ProxyError.RequestDenied,
            $"The headers are longer than the {settings.RequestHeadersLimit} bytes that --request-headers-limit allows.");
    }

    /// <summary>ASP.NET Core throws an exception when routing reads an invalid international name.</summary>
    private static ErrorResponse? FindInvalidHost(HttpContext context) => HasReadableHost(context.Request)
        ? null
        : new ErrorResponse(StatusCodes.Status400BadRequest, ProxyError.RequestError, "The host is not a valid international name.");

    private static ErrorResponse Of(int status) => status switch
    {
        StatusCodes.Status404NotFound => new ErrorResponse(status, ProxyError.DestinationNotFound, "No route matches this request."),
        StatusCodes.Status405MethodNotAllowed =>
            new ErrorResponse(status, ProxyError.RequestDenied, "The routes for this path only allow other methods."),
        >= StatusCodes.Status500InternalServerError =>
            new ErrorResponse(status, ProxyError.DestinationUnavailable, "The proxy cannot forward requests now."),
        _ => new ErrorResponse(status, ProxyError.RequestError, "The request is not valid."),
    };

    private static bool HasReadableHost(HttpRequest request)
    {
        var host = request.Headers.Host.ToString();
        if (!host.Contains('-', StringComparison.Ordinal) || !host.Contains(HostNames.AsciiPrefix, StringComparison.OrdinalIgnoreCase))
        {
            return true;
        }

        // ASP.NET Core only decodes the prefix in lower case.
        request.Headers.Host = host.ToLowerInvariant();
        try
        {
            return request.Host.HasValue;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
