using System.Net;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Builds the middleware for redirects, access rules and browsers. Each route gets only the parts that it configures. Any thread.
/// </summary>
internal sealed class RouteMiddleware(
    HttpsRedirect https, RouteAccess access, AccessLog log, IOptions<CoordinationProxyOptions> options, IServiceProvider services,
    ILoggerFactory loggers,
    ServiceFailures failures)
{
    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<RouteMiddleware>();
        services.AddSingleton<AccessLog>();
        services.AddSingleton<PublicScheme>();
        services.AddSingleton<HttpsRedirect>();
        services.AddSingleton<RouteAccess>();
        services.AddSingleton<MatcherPolicy, HostPrecedence>();
        services.AddSingleton<IStartupFilter, WebSocketHeaders>();
        services.AddSingleton<Issuers>();
        services.AddSingleton<AuthenticationInstances>();
        services.AddSingleton<AuthenticationServices>();
    }

    /// <summary>Adjusts the endpoint that YARP has created for a route.</summary>
    public void Configure(EndpointBuilder endpoint)
    {
        var route = endpoint.Metadata.OfType<RouteModel>().First().Config;
        var rules = RoutePolicy.Of(route);
        if (rules.Redirect is not null || route.ClusterId == RouteReservations.Service)
        {
            // YARP's pipeline requires a cluster, and this route has none.
            RequestDelegate respond = rules.Redirect is { } redirect ? new FixedRedirect(route, redirect).InvokeAsync : RefuseReservedAsync;
            RequestDelegate secured = context => ErrorResponses.InvokeAsync(context, same => https.InvokeAsync(same, respond));
            IPNetwork[] trusted = [.. options.Value.TrustedProxies];
            endpoint.RequestDelegate = context =>
            {
                ClientAddress.Record(context, trusted);
                return log.InvokeAsync(context, secured);
            };
        }

        HostPrecedence.Configure(endpoint, rules.Protection is not null);
        if (route.Match.Methods is { } methods)
        {
            // With CORS, preflight requests match by the method that they announce.
            endpoint.Metadata.Add(new HttpMethodMetadata(WebSocketMethods.Extend(endpoint, methods), rules.Cors is not null));
        }
    }

    /// <summary>Builds the pipeline from its end, so the last part here is the first one to get a request.</summary>
    public RequestDelegate Wrap(RouteRules rules, RequestDelegate next)
    {
        next = rules.Compress == true ? Compression.Wrap(services, next) : next;
        next = rules.SlashPath is { } path ? new SlashRedirect(path, next).InvokeAsync : next;
        next = rules.BodyMax is { } bodyMax ? new BodyLimit(bodyMax, next).InvokeAsync : next;
        next = rules.Protection is { } protection ? access.Wrap(rules.Access, protection, next) : next;
        next = rules.Cookies is { } cookies ? new CookieAttributes(cookies, next).InvokeAsync : next;

        // Preflight requests have no credentials, and scripts can only read a refusal that has CORS headers.
        next = rules.Cors is { } cors ? new RouteCors(cors, loggers, next).InvokeAsync : next;
        return context => https.InvokeAsync(context, next);
    }

    private Task RefuseReservedAsync(HttpContext context)
    {
        ErrorResponse.Set(context, StatusCodes.Status503ServiceUnavailable, ProxyError.DestinationUnavailable, RouteReservations.Reason);
        failures.Count(ServiceFailures.NoService, context);
        return Task.CompletedTask;
    }
}
