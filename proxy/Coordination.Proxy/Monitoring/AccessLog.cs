using System.Diagnostics;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Writes one line for each request. While its category is disabled, it adds no step to a request. Any thread.</summary>
internal sealed partial class AccessLog(ILoggerFactory loggers)
{
    /// <summary>The value of a missing field.</summary>
    private const string None = "-";

    private const string Abandoned = "The client cancelled the request before the instance responded.";

    private readonly ILogger _log = loggers.CreateLogger(ProxyNames.AccessLog);

    /// <summary>The middleware of routes. It runs around the error responses, whose body and reason belong in the line.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        _log.IsEnabled(LogLevel.Information) ? LogAsync(context, next) : next(context);

    /// <summary>Logs a request that has reached no route.</summary>
    public void WriteUnrouted(HttpContext context, TimeSpan elapsed)
    {
        if (_log.IsEnabled(LogLevel.Information))
        {
            Write(context, elapsed, logged: null);
        }
    }

    private async Task LogAsync(HttpContext context, RequestDelegate next)
    {
        var begin = Stopwatch.GetTimestamp();
        var body = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        await using var logged = new LoggedResponse(body);
        context.Features.Set(logged);
        context.Features.Set<IHttpResponseBodyFeature>(logged);
        try
        {
            await next(context);
        }
        finally
        {
            context.Features.Set(body);
            Write(context, Stopwatch.GetElapsedTime(begin), logged);
        }
    }

    private void Write(HttpContext context, TimeSpan elapsed, LoggedResponse? logged)
    {
        var (request, proxied) = (context.Request, context.Features.Get<IReverseProxyFeature>());
        var route = proxied?.Route ?? context.GetEndpoint()?.Metadata.GetMetadata<RouteModel>();
        var error = context.Features.Get<WrittenError>()?.Response;
        var bytes = logged?.Bytes ?? (HttpMethods.IsHead(request.Method) ? 0 : context.Response.ContentLength ?? 0);

        // The name comes from an issuer or an authentication service. Without spaces, it cannot pose as further fields.
        var user = logged?.User is { Length: > 0 } name ? RequestTarget.Escape(name) : None;
        var (trace, client) = (ProxyTraces.FindTraceId(context) ?? None, ClientAddress.Describe(context) ?? None);
        var (host, status) = (route is null ? request.Headers.Host.ToString() : request.Host.Value, error?.Status);
        var reason = error?.Text ?? logged?.Reason ?? FindUnsentReason(context);
        Log.Request(
            _log, request.Method, host, request.Path.Value, status ?? context.Response.StatusCode, elapsed.TotalMilliseconds,
            route?.Config.RouteId ?? None, proxied?.Cluster.Config.ClusterId ?? None, proxied?.ProxiedDestination?.DestinationId ?? None,
            trace, client, bytes, user, reason);
    }

    private static string FindUnsentReason(HttpContext context) =>
        AttemptOutcome.Of(context) == CallOutcome.Abandoned ? Abandoned : ErrorResponse.FindSet(context)?.Text ?? None;

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7060, Level = LogLevel.Information,
            Message = "{Method} {Host}{Path} {Status} {Milliseconds:F1}ms route {Route} service {Service} instance {Instance} "
                + "trace {Trace} client {Client} bytes {Bytes} user {User} reason {Reason}")]
        public static partial void Request(
            ILogger logger, string method, string? host, string? path, int status, double milliseconds, string route, string service,
            string instance, string trace, string client, long bytes, string user, string reason);
    }
}
