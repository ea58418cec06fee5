using System.Globalization;
using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Rejects requests above the rate limits of their service and route, with 429 and a retry time. Each proxy counts its own requests. Any
/// thread.
/// </summary>
internal sealed class RateLimits(TimeProvider time, ProxyMetrics metrics)
{
    private readonly ConditionalWeakTable<ClusterState, RateTable> _ofServices = [];
    private readonly ConditionalWeakTable<RouteConfig, RateTable> _ofRoutes = [];
    private readonly Lock _changing = new();

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        var ofService = ClusterPolicy.Of(proxied.Cluster.Config).Rate;
        var ofRoute = RoutePolicy.Of(proxied.Route.Config).Rate;
        if (ofService is null && ofRoute is null)
        {
            return next(context);
        }

        // The route's limit first, so that requests it rejects do not use up the service's limit.
        var wait = ofRoute is null ? null : TableOf(_ofRoutes, proxied.Route.Config, ofRoute).Take(ofRoute.By?.Of(context));
        wait ??= ofService is null ? null : TableOf(_ofServices, proxied.Route.Cluster!, ofService).Take(ofService.By?.Of(context));
        if (wait is not { } after)
        {
            return next(context);
        }

        metrics.OnRefused(proxied.Cluster.Config.ClusterId, RefusalCause.Rate);
        ErrorResponse.Set(
            context, StatusCodes.Status429TooManyRequests, ProxyError.RequestDenied,
            $"Too many requests to the service '{proxied.Cluster.Config.ClusterId}'. Retry later.");
        context.Response.Headers.RetryAfter = SecondsOf(after);
        return Task.CompletedTask;
    }

    /// <summary>Rounds up to whole seconds, at least one, as the <c>Retry-After</c> header requires.</summary>
    public static string SecondsOf(TimeSpan time) =>
        Math.Max(1, (long)Math.Ceiling(time.TotalSeconds)).ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the counters of a service or route. They are reset when the rule changes.</summary>
    private RateTable TableOf<T>(ConditionalWeakTable<T, RateTable> tables, T subject, RateRule rule)
        where T : class
    {
        if (tables.TryGetValue(subject, out var table) && (ReferenceEquals(table.Rule, rule) || table.Rule == rule))
        {
            return table;
        }

        lock (_changing)
        {
            // Concurrent first requests must use the same counters.
            if (!tables.TryGetValue(subject, out table) || table.Rule != rule)
            {
                table = new RateTable(rule, time);
                tables.AddOrUpdate(subject, table);
            }

            return table;
        }
    }
}
