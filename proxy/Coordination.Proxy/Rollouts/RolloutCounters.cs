using System.Collections.Immutable;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Counts the requests of services with a running rollout. It counts each attempt, because a retry at the old version would hide a failure
/// of the new one. Any thread.
/// </summary>
internal sealed class RolloutCounters(TimeProvider time)
{
    private volatile ImmutableDictionary<string, RunningStep> _steps =
        ImmutableDictionary.Create<string, RunningStep>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the counter for the current step of a service; null without a running rollout.</summary>
    public RunningStep? Find(string service) => _steps.GetValueOrDefault(service);

    /// <summary>Creates a counter for each new step, and drops those of steps that have ended. One caller.</summary>
    public void Update(IEnumerable<StoredRollout> rollouts) => _steps = _steps.Clear().SetItems(
        rollouts.Where(static stored => stored.Rollout.IsRunning).Select(stored => KeyValuePair.Create(
            stored.Service,
            Find(stored.Service) is { } known && known.IsFor(stored.Rollout) ? known : new RunningStep(stored.Rollout, time))));

    /// <summary>The middleware, which runs for each attempt.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        _steps.IsEmpty || Find(context.GetReverseProxyFeature().Cluster.Config.ClusterId) is null
            ? next(context)
            : MeasureAsync(context, next);

    /// <summary>Counts an attempt for the step in which it ends, so that timeouts longer than a step are not lost.</summary>
    public void Count(string service, DestinationState instance, CallOutcome result, TimeSpan elapsed)
    {
        if (Find(service) is { } counter && !RemoteInstances.IsRemote(instance))
        {
            counter.Count(DestinationTraits.FindVersion(instance), result, elapsed);
        }
    }

    private async Task MeasureAsync(HttpContext context, RequestDelegate next)
    {
        var begin = time.GetTimestamp();
        await next(context);
        var proxied = context.GetReverseProxyFeature();
        if (proxied.ProxiedDestination is { } instance)
        {
            var elapsed = time.GetElapsedTime(begin);
            Count(proxied.Cluster.Config.ClusterId, instance, AttemptOutcome.Of(context), elapsed);
        }
    }
}
