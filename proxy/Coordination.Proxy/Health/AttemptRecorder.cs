using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Records each attempt of a request in the state of its instance, when its response begins or it fails. One request.</summary>
internal sealed class AttemptRecorder(ClusterState cluster, ServiceTraffic service, OutlierEjection outliers, TimeProvider time)
{
    private DestinationState? _pending;
    private TimeSpan _began;

    /// <summary>Gets the outcome of the last attempt, without its body.</summary>
    public CallOutcome Outcome { get; private set; }

    public static AttemptRecorder? Find(HttpContext context) => (AttemptRecorder?)context.Features[typeof(AttemptRecorder)];

    public void Begin(DestinationState destination)
    {
        (_pending, _began) = (destination, time.GetMonotonic());
        TrafficStates.Of(destination).Begin(service, _began);
    }

    /// <summary>Ends the attempt, unless its response has already ended it.</summary>
    public void End(HttpContext context, HttpResponseMessage? response = null)
    {
        if (_pending is not { } first)
        {
            return;
        }

        var now = time.GetMonotonic();
        var outcome = response is null ? AttemptOutcome.Of(context) : CallOutcomes.OfResponse(response);
        (_pending, Outcome) = (null, service.Judge(outcome, AttemptOutcome.IsSubscription(context.Request), now - _began, now));

        // With hedging, the outcome can be that of another instance.
        var last = context.GetReverseProxyFeature().ProxiedDestination ?? first;
        var ofFirst = TrafficStates.Of(first).End(last == first ? Outcome : CallOutcome.Abandoned, _began, now);
        outliers.Count(cluster, last, last == first ? ofFirst : Outcome);
    }
}
