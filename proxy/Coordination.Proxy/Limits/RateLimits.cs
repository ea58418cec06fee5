using System.Globalization;
using System.Net.Sockets;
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
    private readonly ConditionalWeakTable<RouteConfig, RateTable> _ofSignIns = [];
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
        var wait = ofRoute is null ? null : TableOf(_ofRoutes, proxied.Route.Config, ofRoute).Take(KeyOf(ofRoute, context));
        wait ??= ofService is null ? null : TableOf(_ofServices, proxied.Route.Cluster!, ofService).Take(KeyOf(ofService, context));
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

    /// <summary>
    /// Limits the requests of each address to a route's authentication service. These are counted separately, so that refused clients
    /// cannot use up the limit of admitted ones.
    /// </summary>
    public async ValueTask<AccessRefusal?> LimitAsync(HttpContext context, ForwardCheck check)
    {
        var proxied = context.GetReverseProxyFeature();
        if ((RoutePolicy.Of(proxied.Route.Config).Rate ?? ClusterPolicy.Of(proxied.Cluster.Config).Rate) is not { } rule)
        {
            return await check.CheckAsync(context);
        }

        // With a limit for each user, many admitted users can share an address. Then only refusals count.
        var countsAll = rule.By is null or { Source: HashSource.Address };
        var (table, key) = (TableOf(_ofSignIns, proxied.Route.Config, rule), NetworkOf(context));
        if ((countsAll ? table.Take(key) : table.Peek(key)) is { } wait)
        {
            context.Response.Headers.RetryAfter = SecondsOf(wait);
            return new AccessRefusal(StatusCodes.Status429TooManyRequests, "Too many requests from your address. Retry later.");
        }

        var refusal = await check.CheckAsync(context);
        if (!countsAll && refusal is { Status: not StatusCodes.Status503ServiceUnavailable })
        {
            table.Take(key);
        }

        return refusal;
    }

    /// <summary>Rounds up to whole seconds, at least one, as the <c>Retry-After</c> header requires.</summary>
    public static string SecondsOf(TimeSpan time) =>
        Math.Max(1, (long)Math.Ceiling(time.TotalSeconds)).ToString(CultureInfo.InvariantCulture);

    private static string? KeyOf(RateRule rule, HttpContext context) =>
        rule.By is { Source: HashSource.Address } ? NetworkOf(context) : rule.By?.Of(context);

    /// <summary>Returns the client's address. In IPv6, one client can use all addresses of a /64.</summary>
    private static string? NetworkOf(HttpContext context) => ClientAddress.Find(context) switch
    {
        { IsIPv4MappedToIPv6: true } mapped => mapped.MapToIPv4().ToString(),
        { AddressFamily: AddressFamily.InterNetworkV6 } address => Convert.ToHexString(address.GetAddressBytes(), 0, 8),
        var address => address?.ToString(),
    };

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
