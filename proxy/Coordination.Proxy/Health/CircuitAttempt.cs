using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// A request that an instance's circuit admitted. Its result is reported when the response headers arrive, because streams and WebSockets
/// can last for hours. One request.
/// </summary>
internal sealed class CircuitAttempt(InstanceCircuit circuit, int period, DestinationState chosen)
{
    private bool _isReported;

    /// <summary>Reports the result from the response headers.</summary>
    public void OnResponse(HttpContext context, CallOutcome outcome) =>
        Report(IsOfAnother(context) ? IsFirstFailed(context) : outcome.IsFailure());

    /// <summary>Reports the result of an attempt that ended without response headers.</summary>
    public void End(HttpContext context) => Report(IsOfAnother(context) ? IsFirstFailed(context) : AttemptOutcome.IsFailed(context));

    /// <summary>Returns whether another instance sent the response, because the request was hedged.</summary>
    private bool IsOfAnother(HttpContext context) =>
        context.GetReverseProxyFeature().ProxiedDestination is { } other && other != chosen;

    private static bool? IsFirstFailed(HttpContext context) =>
        context.Features.Get<UpstreamCall>() is { Hedged.IsFirstFailed: true } ? true : null;

    private void Report(bool? isFailed)
    {
        if (!_isReported)
        {
            _isReported = true;
            circuit.Report(period, isFailed);
        }
    }
}
