using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Records each attempt of a request in the state of its instance. One request.</summary>
internal sealed class AttemptRecorder(IReverseProxyFeature proxied, ServiceAttempts service)
{
    private (DestinationState Destination, InstanceState State) _pending;
    private TimeSpan _began;
    private PendingBody? _body;
    private RequestBlame _blame;

    public IReverseProxyFeature Proxied => proxied;

    public ServiceAttempts Service => service;

    /// <summary>Gets the outcome of the last attempt, without its body.</summary>
    public CallOutcome Outcome { get; private set; }

    /// <summary>Gets or sets the current attempt's response. As another feature, it would clear the context's cached features.</summary>
    public InstanceResponse? Response { get; set; }

    /// <summary>Gets or sets a value that indicates whether the current attempt has an <see cref="UpstreamCall"/>.</summary>
    public bool HasCall { get; set; }

    /// <summary>Gets a value that indicates whether the body of the last attempt is known to be complete.</summary>
    public bool IsComplete { get; private set; }

    public static AttemptRecorder? Find(HttpContext context) => (AttemptRecorder?)context.Features[typeof(AttemptRecorder)];

    public void Begin(DestinationState destination)
    {
        (_pending, _began, IsComplete) = ((destination, TrafficStates.Of(destination)), service.Time.GetMonotonic(), false);
        _pending.State.Begin(service.Traffic, _began);
    }

    /// <summary>Records the headers of a response.</summary>
    public void Respond(HttpContext context, HttpResponseMessage response)
    {
        var now = service.Time.GetMonotonic();
        Judge(context, CallOutcomes.OfResponse(response), now);
        _body = proxied.ProxiedDestination == _pending.Destination ? PendingBody.Find(response, Outcome, now - _began) : null;
        if (_body is null)
        {
            Count(Outcome, now - _began, now);
        }
        else
        {
            _pending.State.BeginBody();
        }
    }

    /// <summary>Ends the attempt, unless the headers of its response have ended it.</summary>
    public void End(HttpContext context)
    {
        if (_pending.State is null)
        {
            return;
        }

        var now = service.Time.GetMonotonic();
        if (_body is { } body)
        {
            IsComplete = context.Features.Get<IForwarderErrorFeature>() is null;
            var (outcome, waited) = body.End(!IsComplete && AttemptOutcome.IsBroken(context), !IsComplete, now - _began);
            Count(outcome, waited, now);
        }
        else
        {
            Judge(context, AttemptOutcome.Of(context), now);
            var isBroken = Outcome == CallOutcome.Unanswered && context.GetForwarderErrorFeature()?.Error == ForwarderError.Request;
            Count(Outcome, now - _began, now, isBroken);
        }
    }

    private void Judge(HttpContext context, CallOutcome outcome, TimeSpan now) =>
        Outcome = outcome.IsServed() && now - _began < ServiceTraffic.HangMin
            ? outcome
            : service.Traffic.Judge(outcome, AttemptOutcome.IsSubscription(context.Request), now - _began, now);

    private void Count(CallOutcome outcome, TimeSpan? waited, TimeSpan now, bool isBroken = false)
    {
        if (_pending is not ({ } first, var state))
        {
            return;
        }

        (_pending, _body) = (default, null);

        // With hedging, the outcome can be that of another instance.
        var (last, traffic) = (proxied.ProxiedDestination ?? first, service.Traffic);
        var ofFirst = state.End(last == first ? _blame.Judge(state, outcome) : CallOutcome.Abandoned, traffic, _began, waited, now);
        if (ofFirst.IsServed())
        {
            state.Count(ofFirst, rule: default, traffic, now);
        }
        else
        {
            service.Outliers.Count(service.Cluster, last, last == first ? ofFirst : outcome, isBroken);
        }
    }
}
