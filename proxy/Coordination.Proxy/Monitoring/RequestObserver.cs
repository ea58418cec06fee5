using System.Diagnostics;

namespace Coordination.Proxy;

/// <summary>Counts the requests of services. Any thread.</summary>
internal sealed class RequestObserver(ProxyMetrics metrics, RequestWindow requests, RequestHistory history, ServiceFailures failures)
{
    /// <summary>The middleware around all others.</summary>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var begin = Stopwatch.GetTimestamp();
        var proxied = context.GetReverseProxyFeature();
        var service = proxied.Cluster.Config.ClusterId;
        metrics.OnBegun(service);
        try
        {
            await next(context);
        }
        finally
        {
            var elapsed = Stopwatch.GetElapsedTime(begin);
            metrics.OnEnded(service, context.Response.StatusCode, elapsed);
            requests.Count(service, proxied.ProxiedDestination?.DestinationId, context.Response.StatusCode, elapsed);
            history.Count(context.Response.StatusCode);
            failures.Count(service, context);
            ProxyTraces.Describe(context, proxied);
        }
    }
}
