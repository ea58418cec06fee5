using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Finds the requests for one service that hung until their clients cancelled them. Clients also cancel long polls, so a wait counts only
/// if it was longer than the service's recent successful requests. Any thread.
/// </summary>
internal sealed class ResponseWaits(TimeProvider time)
{
    /// <summary>The shortest wait that can be a failure. Callers skip faster requests.</summary>
    public static readonly TimeSpan Min = TimeSpan.FromSeconds(3);

    /// <summary>The time for which a slow success is remembered.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(5);

    private volatile Success? _slowest;

    /// <summary>Records a completed request that took at least <see cref="Min"/>, and returns whether it hung.</summary>
    public bool Record(HttpContext context, TimeSpan elapsed)
    {
        if (_slowest is { } slowest && elapsed <= slowest.Elapsed && time.GetElapsedTime(slowest.At) < Memory)
        {
            // Long polls of equal length differ by jitter, and must renew the memory.
            _slowest = elapsed > slowest.Elapsed * 0.9 && IsSuccess(context) ? slowest with { At = time.GetTimestamp() } : slowest;
            return false;
        }

        if (IsSuccess(context))
        {
            _slowest = new Success(elapsed, time.GetTimestamp());
        }

        return AttemptOutcome.IsAbandoned(context) && !IsSubscription(context.Request);
    }

    private static bool IsSuccess(HttpContext context) =>
        InstanceResponse.Find(context) is { Status: >= StatusCodes.Status200OK and < StatusCodes.Status500InternalServerError }
        && context.Features.Get<IForwarderErrorFeature>() is null && !HttpMethods.IsConnect(context.Request.Method)
        && !IsSubscription(context.Request);

    /// <summary>Servers often send the headers of a stream only with its first event.</summary>
    private static bool IsSubscription(HttpRequest request) => ErrorResponses.IsGrpc(request)
        ? !request.Headers.ContainsKey("grpc-timeout")
        : request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.OrdinalIgnoreCase);

    private sealed record Success(TimeSpan Elapsed, long At);
}
