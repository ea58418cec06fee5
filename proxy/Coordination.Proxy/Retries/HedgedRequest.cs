using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// A read that may be sent to several instances. The first request is YARP's own; further ones are copies with other addresses. One
/// request; only the attempts themselves run concurrently.
/// </summary>
internal sealed class HedgedRequest(
    HttpContext context, IReadOnlyList<DestinationState> candidates, ServiceBalancer balancer, InstanceGuard guard, RetryBudget budget)
{
    private readonly List<HedgeAttempt> _attempts = [];

    /// <summary>Gets a value that indicates whether the first instance failed: no response, or a server error.</summary>
    public bool IsFirstFailed => _attempts is [{ IsFailed: true }, ..];

    /// <summary>Gets a value that indicates whether a second request was started.</summary>
    public bool IsHedged => _attempts.Count > 1;

    private ServicePolicy Policy => ClusterPolicy.Of(context.GetReverseProxyFeature().Cluster.Config);

    private ClusterState Cluster => context.GetReverseProxyFeature().Route.Cluster!;

    /// <summary>Sends the request to the instance that load balancing chose.</summary>
    public async ValueTask<HedgeAttempt> SendFirstAsync(
        HttpMessageInvoker client, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var first = new HedgeAttempt(context.GetReverseProxyFeature().ProxiedDestination!);
        _attempts.Add(first);
        await first.SendAsync(client, request, cancellationToken);
        return first;
    }

    /// <summary>
    /// Chooses another instance and takes a retry from the budget. Returns null without another instance or budget, or if the first
    /// request has ended: hedging is only for slow responses.
    /// </summary>
    public HedgeAttempt? TryBeginNext()
    {
        if (_attempts[0].HasEnded)
        {
            return null;
        }

        DestinationState[] others = [.. candidates.Where(candidate => _attempts.TrueForAll(attempt => attempt.Destination != candidate))];
        if (balancer.PickDestination(context, Cluster, guard.OpenOf(others, Policy)) is not { } next || !budget.TryWithdraw())
        {
            return null;
        }

        var attempt = new HedgeAttempt(next);
        _attempts.Add(attempt);
        return attempt;
    }

    /// <summary>Sends a copy of the request to the instance of another attempt.</summary>
    public async ValueTask SendNextAsync(
        HedgeAttempt attempt, HttpMessageInvoker client, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var copy = RequestCopy.Of(request, attempt.Destination, InstanceSelection.Find(context)?.Port);
        var isSent = await guard.TryAsync(
            Policy, Cluster, attempt.Destination,
            async token =>
            {
                await attempt.SendAsync(client, copy, token);
                return attempt.IsFailed;
            },
            cancellationToken);
        if (!isSent)
        {
            attempt.Fail(new HttpRequestException("The instance cannot take another request."));
        }
    }

    /// <summary>
    /// Returns the given result if it is a success, otherwise the best of all. Its instance becomes that of the request. Instances that did
    /// not respond count for outlier ejection; for the instance of the request, <see cref="RetryMiddleware"/> does that.
    /// </summary>
    /// <exception cref="HttpRequestException">No instance responded.</exception>
    public HttpResponseMessage Complete(HedgeAttempt last, OutlierEjection ejection)
    {
        var best = last.IsSuccess ? last : _attempts.Where(attempt => attempt.HasEnded).MinBy(attempt => attempt.Rank)!;
        foreach (var other in _attempts.Where(attempt => attempt != best && attempt.IsUnresponsive))
        {
            ejection.Count(Cluster, other.Destination, CallOutcome.Unanswered);
        }

        if (best != _attempts[0])
        {
            context.GetReverseProxyFeature().ProxiedDestination = best.Destination;
            UpstreamCall.Of(context).Slot?.MoveTo(guard.LimiterOf(best.Destination));
        }

        return best.TakeResponse();
    }

    /// <summary>Disposes all responses that were not taken.</summary>
    public void Discard() => _attempts.ForEach(attempt => attempt.Discard());
}
