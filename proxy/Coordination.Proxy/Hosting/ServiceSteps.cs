using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Builds the steps that take an admitted request to an instance: limits, mirroring, roles, retries and the choice of the instance. The
/// last step, <c>forward</c>, is YARP's: it counts the pending request and calls <c>IHttpForwarder</c>. Any thread.
/// </summary>
internal sealed class ServiceSteps(
    RequestDelegate forward, RateLimits rates, ConcurrencyLimits concurrency, Mirroring mirroring, RoleMiddleware roles,
    RetryMiddleware retries, ServiceBalancer balancer, RolloutCounters rollouts, TrafficSplit split, InstanceGuard guard,
    HedgeSelection hedges, IServiceProvider services)
{
    private readonly SignInAffinity _signIns = new();
    private readonly RequestDelegate _balance = AddFromYarp(services, static steps => steps.UseLoadBalancing(), forward);
    private readonly RequestDelegate _balanceWithGuard =
        AddFromYarp(services, static steps => steps.UseLoadBalancing(), Add(guard.EnterAsync, forward));

    /// <summary>Builds the steps from the end, so the last step here is the first one to get a request.</summary>
    public RequestDelegate Compile(RouteModel route, ClusterConfig service)
    {
        var (rules, policy) = (RoutePolicy.Of(route.Config), ClusterPolicy.Of(service));
        var next = retries.Wrap(route.Cluster!, policy, CompileAttempt(policy));
        next = (rules.Role ?? policy.Role ?? policy.Reads) is null && rules.Port is null ? next : Add(roles.InvokeAsync, next);
        next = Add(_signIns.InvokeAsync, next);
        next = service.SessionAffinity is null ? next : AddFromYarp(services, static steps => steps.UseSessionAffinity(), next);
        next = (rules.Mirror ?? policy.Mirror) is null ? next : Add(mirroring.InvokeAsync, next);
        next = policy.Concurrency is null ? next : Add(concurrency.InvokeAsync, next);
        return (rules.Rate ?? policy.Rate) is null ? next : Add(rates.InvokeAsync, next);
    }

    private RequestDelegate CompileAttempt(ServicePolicy policy)
    {
        var isGuarded = InstanceGuard.IsGuarded(policy);
        var next = isGuarded ? _balanceWithGuard : _balance;
        next = policy.Hedge is null ? next : Add(hedges.InvokeAsync, next);
        next = isGuarded ? Add(guard.SelectOpenAsync, next) : next;

        // Guards and hedging need the split's step even without shares, because it sets draining instances aside.
        next = isGuarded || policy is not { Split: null, Hedge: null } ? Add(rollouts.InvokeAsync, Add(split.InvokeAsync, next)) : next;
        return policy.Sites is null ? next : Add(balancer.SelectSiteAsync, next);
    }

    private static RequestDelegate Add(Func<HttpContext, RequestDelegate, Task> step, RequestDelegate next) =>
        context => step(context, next);

    private static RequestDelegate AddFromYarp(IServiceProvider services, Action<IReverseProxyApplicationBuilder> use, RequestDelegate next)
    {
        var steps = new ReverseProxyApplicationBuilder(new ApplicationBuilder(services));
        use(steps);
        steps.Run(next);
        return steps.Build();
    }
}
