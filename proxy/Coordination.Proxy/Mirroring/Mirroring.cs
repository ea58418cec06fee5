using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Copies a share of the requests to another service or version. Errors are counted and never affect the original request. Any thread.
/// </summary>
internal sealed class Mirroring(IProxyStateLookup state, InstancePicker picker, MirrorSender sender, ProxyMetrics metrics, Random random)
{
    /// <summary>The header that marks copies.</summary>
    public const string MarkHeader = "x-coordination-mirror";

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        var rule = RoutePolicy.Of(proxied.Route.Config).Mirror ?? ClusterPolicy.Of(proxied.Cluster.Config).Mirror;
        return rule is null || random.NextDouble() >= rule.Share || IsTunnel(context)
            ? next(context)
            : CopyAsync(context, next, rule, proxied.Cluster.Config.ClusterId);
    }

    private async Task CopyAsync(HttpContext context, RequestDelegate next, MirrorRule rule, string service)
    {
        if (Begin(context, rule, out var obstacle) is not { } mirrored)
        {
            metrics.OnMirrored(service, obstacle);
            await next(context);
            return;
        }

        context.Features.Set(new UpstreamCall { Mirrored = mirrored });
        try
        {
            await next(context);
        }
        finally
        {
            mirrored.End();
        }
    }

    /// <summary>Creates the copy; null, with the reason, if it is not possible.</summary>
    private MirroredRequest? Begin(HttpContext context, MirrorRule rule, out MirrorOutcome obstacle)
    {
        var service = context.GetReverseProxyFeature().Cluster.Config.ClusterId;
        if (!state.TryGetCluster(rule.Service, out var target) || Choose(context, target, rule) is not { } destination)
        {
            obstacle = MirrorOutcome.NoInstance;
            return null;
        }

        if (!MayReach(context.GetReverseProxyFeature().Route, target))
        {
            obstacle = MirrorOutcome.Protected;
            return null;
        }

        if (context.Request.ContentLength > rule.BodyMax)
        {
            obstacle = MirrorOutcome.TooLarge;
            return null;
        }

        if (!sender.TryEnter())
        {
            obstacle = MirrorOutcome.Busy;
            return null;
        }

        obstacle = default;
        var hasBody = context.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: false };
        var mirrored = new MirroredRequest(sender, service, target, destination, hasBody);
        if (hasBody)
        {
            mirrored.Body = new CopiedBody(context.Request.Body, rule.BodyMax, mirrored.OnBody);
            context.Request.Body = mirrored.Body;
        }

        return mirrored;
    }

    /// <summary>Returns whether the requests of a route have passed the rule of the target. Copies go to its main port.</summary>
    private static bool MayReach(RouteModel route, ClusterState target)
    {
        var (rules, policy) = (RoutePolicy.Of(route.Config), ClusterPolicy.Of(target.Model.Config));
        return policy.ProtectedPorts is null || (target == route.Cluster && rules.Port is null)
            || (policy.MirrorAccess is { } required && rules.Protection?.Rule == required);
    }

    private DestinationState? Choose(HttpContext context, ClusterState target, MirrorRule rule)
    {
        var (available, policy) = (target.DestinationsState.AvailableDestinations, ClusterPolicy.Of(target.Model.Config));
        if (rule.Version is not null)
        {
            available = [.. available.Where(member => DestinationTraits.FindVersion(member) == rule.Version)];
        }

        return picker.Pick(target, policy, available, policy.FindHashKey(context));
    }

    /// <summary>Returns whether a request becomes a tunnel, which cannot be copied.</summary>
    private static bool IsTunnel(HttpContext context) => HttpMethods.IsConnect(context.Request.Method)
        || context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true };
}
