using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Keeps requests away from instances that have reached their limit or whose circuit is open. The first middleware removes such instances
/// before load balancing. The second one, after load balancing, counts the request and reports its result to the circuit. If the chosen
/// instance became unavailable in between, another one is chosen. Any thread.
/// </summary>
internal sealed class InstanceGuard(TimeProvider time, ProxyMetrics metrics)
{
    private readonly ConditionalWeakTable<DestinationState, InstanceLimiter> _limiters = [];

    /// <summary>Returns the limits of an instance.</summary>
    public InstanceLimiter LimiterOf(DestinationState destination) => _limiters.GetOrCreateValue(destination);

    /// <summary>Resets an instance. Its pending requests are still counted by the old object.</summary>
    public void Forget(DestinationState destination) => _limiters.Remove(destination);

    /// <summary>The middleware before load balancing.</summary>
    public Task SelectOpenAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        var policy = ClusterPolicy.Of(proxied.Cluster.Config);
        if (!IsGuarded(policy))
        {
            return next(context);
        }

        var open = OpenOf(proxied.AvailableDestinations, policy);
        if (open.Count == 0 && proxied.AvailableDestinations.Count > 0)
        {
            // Session affinity and traffic split must not cause a failure while other instances can take the request.
            open = OpenOf(InstanceSelection.GetAvailable(context), policy);
        }

        if (open.Count == 0 && proxied.AvailableDestinations.Count > 0)
        {
            Refuse(context, proxied, policy);
            return Task.CompletedTask;
        }

        proxied.AvailableDestinations = open;
        return next(context);
    }

    /// <summary>The middleware after load balancing.</summary>
    public Task EnterAsync(HttpContext context, RequestDelegate next)
    {
        var proxied = context.GetReverseProxyFeature();
        var policy = ClusterPolicy.Of(proxied.Cluster.Config);
        return IsGuarded(policy) && proxied.AvailableDestinations is [var chosen, ..]
            ? EnterAsync(context, next, policy, chosen)
            : next(context);
    }

    /// <summary>Returns the destinations that can take a request; the same list if all can.</summary>
    public IReadOnlyList<DestinationState> OpenOf(IReadOnlyList<DestinationState> destinations, ServicePolicy policy)
    {
        var limit = policy.Concurrency?.Instance;
        for (var i = 0; i < destinations.Count; i++)
        {
            if (!LimiterOf(destinations[i]).IsOpen(limit))
            {
                return [.. destinations.Where(destination => LimiterOf(destination).IsOpen(limit))];
            }
        }

        return destinations;
    }

    /// <summary>Sends a request to an instance if it can take one.</summary>
    /// <param name="policy">The policy of the service.</param>
    /// <param name="cluster">The service.</param>
    /// <param name="destination">The instance.</param>
    /// <param name="attempt">Sends the request and waits for the response headers; returns true if it failed.</param>
    /// <param name="state">Passed to the request.</param>
    /// <returns>False if the instance cannot take a request; nothing was sent.</returns>
    public async ValueTask<bool> TryAsync<T>(
        ServicePolicy policy, ClusterState cluster, DestinationState destination, Func<T, Task<bool>> attempt, T state)
    {
        var limiter = LimiterOf(destination);
        if (!limiter.TryEnter(policy.Concurrency?.Instance))
        {
            return false;
        }

        using var slot = new InstanceSlot(limiter);
        if (CircuitOf(limiter, policy, cluster) is { } circuit)
        {
            return await circuit.TryAsync(attempt, state);
        }

        await attempt(state);
        return true;
    }

    public static bool IsGuarded(ServicePolicy policy) => policy.Breaker is not null || policy.Concurrency?.Instance is not null;

    private InstanceCircuit? CircuitOf(InstanceLimiter limiter, ServicePolicy policy, ClusterState cluster) =>
        limiter.CircuitBy(policy.Breaker, time, () => metrics.OnBroken(cluster.ClusterId));

    /// <summary>
    /// Sends the request. It counts as pending until its last byte; the circuit gets the result when the response begins.
    /// </summary>
    private async Task EnterAsync(HttpContext context, RequestDelegate next, ServicePolicy policy, DestinationState chosen)
    {
        var limiter = LimiterOf(chosen);
        if (!limiter.TryEnter(policy.Concurrency?.Instance))
        {
            Reject(context, policy, chosen);
            return;
        }

        using var slot = new InstanceSlot(limiter);
        if (policy.Hedge is not null)
        {
            UpstreamCall.Of(context).Slot = slot;
        }

        if (CircuitOf(limiter, policy, context.GetReverseProxyFeature().Route.Cluster!) is not { } circuit)
        {
            await next(context);
            return;
        }

        if (circuit.TryEnter() is not { } period)
        {
            Reject(context, policy, chosen);
            return;
        }

        var pass = new CircuitAttempt(circuit, period, chosen);
        context.Features.Set(pass);
        try
        {
            await next(context);
        }
        finally
        {
            pass.End(context);
            context.Features.Set<CircuitAttempt>(null);
        }
    }

    private void Reject(HttpContext context, ServicePolicy policy, DestinationState chosen)
    {
        context.Features.Set(new RejectedAttempt(chosen));
        Refuse(context, context.GetReverseProxyFeature(), policy);
    }

    private void Refuse(HttpContext context, IReverseProxyFeature proxied, ServicePolicy policy)
    {
        var isFull = proxied.AvailableDestinations.Any(destination => LimiterOf(destination).IsFull(policy.Concurrency?.Instance));
        metrics.OnRefused(proxied.Cluster.Config.ClusterId, isFull ? RefusalCause.Concurrency : RefusalCause.Breaker);
        ConcurrencyLimits.Refuse(context, isFull ? RefusalCause.Concurrency : RefusalCause.Breaker);
    }
}

/// <summary>Marks a request that was not sent, because the chosen instance could no longer take it.</summary>
/// <param name="Destination">The instance.</param>
internal sealed record RejectedAttempt(DestinationState Destination);
