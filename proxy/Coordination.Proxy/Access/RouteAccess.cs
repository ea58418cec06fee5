using System.Net;

namespace Coordination.Proxy;

/// <summary>Builds the middleware for a route of a protected service. It runs once for a request, before any attempt. Any thread.</summary>
internal sealed class RouteAccess(
    Issuers issuers, AuthenticationServices authentication, PublicScheme scheme, RateLimits rates, ProxyMetrics metrics, TimeProvider time)
{
    private static readonly AccessRefusal OtherNetwork = new(StatusCodes.Status403Forbidden, "Your address may not use this route.");

    public RequestDelegate Wrap(AccessEntry? access, RouteProtection protection, RequestDelegate next)
    {
        if (protection.IsClosed || access is null)
        {
            return context => RefuseAsync(context, AccessRefusal.Closed);
        }

        var paths = new ReservedPaths(protection.ReservedPaths, protection.ExactPrefix);
        var headers = new IdentityHeaders(protection);
        var (allowed, denied) = (NetworksOf(access.Networks), NetworksOf(access.Deny));
        var token = access.Jwt is { } jwt ? new TokenCheck(jwt, issuers, time) : null;
        var forward = access.Forward is { } entry ? new ForwardCheck(entry, authentication.Get(entry), scheme, time) : null;
        return async context =>
        {
            headers.Remove(context);
            var refusal = IsAllowed(ClientAddress.FindKnown(context), allowed, denied) ? paths.Check(context.Request.Path) : OtherNetwork;
            refusal ??= token is null ? null : await token.CheckAsync(context);
            refusal ??= forward is null ? null : await rates.LimitAsync(context, forward);
            await (refusal is null ? next(context) : RefuseAsync(context, refusal));
        };
    }

    private static IPNetwork[]? NetworksOf(IReadOnlyList<string>? texts) =>
        texts?.Select(static text => AccessCheck.FindNetwork(text)!.Value).ToArray();

    private static bool IsAllowed(IPAddress? client, IPNetwork[]? allowed, IPNetwork[]? denied) =>
        (allowed is null || (client is not null && ClientAddress.IsTrusted(client, allowed)))
        && (denied is null || (client is not null && !ClientAddress.IsTrusted(client, denied)));

    private Task RefuseAsync(HttpContext context, AccessRefusal refusal)
    {
        var cause = refusal.Status switch
        {
            StatusCodes.Status503ServiceUnavailable => RefusalCause.AccessUnavailable,
            StatusCodes.Status429TooManyRequests => RefusalCause.Rate,
            _ => RefusalCause.Access,
        };
        metrics.OnRefused(context.GetReverseProxyFeature().Cluster.Config.ClusterId, cause);
        if (refusal.Text is { } text)
        {
            ErrorResponse.Set(context, refusal.Status, refusal.Error, text);
            context.Response.Headers.WWWAuthenticate = refusal.Challenge;
        }
        else if (refusal.Body.Length > 0)
        {
            context.Response.ContentLength = refusal.Body.Length;
            return context.Response.Body.WriteAsync(refusal.Body).AsTask();
        }

        return Task.CompletedTask;
    }
}
