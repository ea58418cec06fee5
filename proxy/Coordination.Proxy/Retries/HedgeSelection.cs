using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy;

/// <summary>Prepares the hedging of a read: it stores the instances to choose from, if the service enables hedging. Any thread.</summary>
internal sealed class HedgeSelection(ServiceBalancer balancer, InstanceGuard guard, RetryBudgets budgets)
{
    /// <summary>The middleware before load balancing.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        if (ClusterPolicy.Of(proxied.Cluster.Config).Hedge is not null)
        {
            // Only one instance knows a client's sign-in.
            var call = UpstreamCall.Of(context);
            call.Hedged = call.SignIn is null && proxied.AvailableDestinations.Count > 1 && IsRead(context)
                ? new HedgedRequest(context, proxied.AvailableDestinations, balancer, guard, budgets.Of(proxied.Route.Cluster!))
                : null;
        }

        return next(context);
    }

    /// <summary>
    /// Returns whether a request can be sent several times concurrently: GET or HEAD, without a body and without an upgrade.
    /// </summary>
    private static bool IsRead(HttpContext context) =>
        (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
        && context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false }
        && context.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true };
}
