using System.Collections.Immutable;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Counts the requests of services with a running rollout. It counts each attempt, because a retry at the old version would hide a failure
/// of the new one. Any thread.
/// </summary>
internal sealed class RolloutCounters(TimeProvider time)
{
    /// <summary>The wait after which a cancelled request is an error. Clients often cancel sooner for their own reasons.</summary>
    private static readonly TimeSpan AbandonedMin = TimeSpan.FromSeconds(1);

    private volatile ImmutableDictionary<string, StepCounter> _steps =
        ImmutableDictionary.Create<string, StepCounter>(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the counter for the current step of a service; null without a running rollout.</summary>
    public StepCounter? Find(string service) => _steps.GetValueOrDefault(service);

    /// <summary>Creates a counter for each new step, and drops those of steps that have ended. One caller.</summary>
    public void Update(IEnumerable<StoredRollout> rollouts) => _steps = _steps.Clear().SetItems(
        rollouts.Where(static stored => stored.Rollout.IsRunning).Select(stored => KeyValuePair.Create(
            stored.Service,
            Find(stored.Service) is { } known && known.IsFor(stored.Rollout) ? known : new StepCounter(stored.Rollout, time))));

    /// <summary>The middleware, which runs for each attempt.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next) =>
        _steps.IsEmpty || Find(context.GetReverseProxyFeature().Cluster.Config.ClusterId) is null
            ? next(context)
            : MeasureAsync(context, next);

    /// <summary>Counts an attempt for the step in which it ends, so that timeouts longer than a step are not lost.</summary>
    public void Count(string service, DestinationState instance, AttemptResult result, TimeSpan elapsed)
    {
        if (Find(service) is { } counter && !RemoteInstances.IsRemote(instance))
        {
            counter.Count(DestinationTraits.FindVersion(instance), result, elapsed);
        }
    }

    /// <summary>Returns the result for the status of a response; null stands for no response.</summary>
    public static AttemptResult ResultOf(int? status) => status switch
    {
        < StatusCodes.Status400BadRequest => AttemptResult.Succeeded,
        < StatusCodes.Status500InternalServerError => AttemptResult.ClientError,
        _ => AttemptResult.Failed,
    };

    /// <summary>Returns the result for an authentication service's response to a check, where a redirect is a refusal.</summary>
    public static AttemptResult ResultOfCheck(int? status) =>
        status is >= StatusCodes.Status300MultipleChoices and < StatusCodes.Status400BadRequest
            ? AttemptResult.ClientError
            : ResultOf(status);

    /// <summary>Returns the result of an attempt that the client cancelled before a response.</summary>
    public static AttemptResult ResultOfAbandoned(TimeSpan waited) =>
        waited >= AbandonedMin ? AttemptResult.Failed : AttemptResult.ClientError;

    /// <summary>Returns the result of an attempt. Only a response from the instance can be a success.</summary>
    public static AttemptResult ResultOf(HttpContext context, TimeSpan elapsed)
    {
        if (InstanceResponse.Find(context) is not { } response)
        {
            return AttemptOutcome.IsFailed(context) is true ? AttemptResult.Failed
                : AttemptOutcome.IsAbandoned(context) ? ResultOfAbandoned(elapsed)
                : AttemptResult.ClientError;
        }

        var grpc = HiddenFailure.FindGrpcStatus(context);
        var isBroken = context.Features.Get<IForwarderErrorFeature>() is { Error: ForwarderError.ResponseBodyDestination };
        return isBroken || HiddenFailure.FindServerError(grpc) is not null ? AttemptResult.Failed
            : response.Status == StatusCodes.Status200OK && grpc is not (null or "0" or "1") ? AttemptResult.ClientError
            : ResultOf(response.Status);
    }

    private async Task MeasureAsync(HttpContext context, RequestDelegate next)
    {
        var begin = time.GetTimestamp();
        await next(context);
        var proxied = context.GetReverseProxyFeature();
        if (proxied.ProxiedDestination is { } instance)
        {
            var elapsed = time.GetElapsedTime(begin);
            Count(proxied.Cluster.Config.ClusterId, instance, ResultOf(context, elapsed), elapsed);
        }
    }
}
