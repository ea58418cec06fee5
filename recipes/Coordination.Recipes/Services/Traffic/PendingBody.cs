using System.Net;
using System.Net.Http;

namespace Coordination.Recipes;

/// <summary>
/// A good response whose body can still break or stall. Its request stays pending, because quick headers would otherwise attract the
/// traffic to such an instance. The latency ends with the headers, since the time of the body depends on the client.
/// </summary>
/// <param name="Outcome">The outcome by the headers.</param>
/// <param name="IsShort">Whether the body fits into socket buffers, so that only the instance can delay it.</param>
/// <param name="Latency">The time until the headers.</param>
internal readonly record struct PendingBody(CallOutcome Outcome, bool IsShort, TimeSpan Latency)
{
    private const int ShortBytesMax = 64 * 1024;

    /// <summary>Returns null if the headers decide: for errors, upgrades, gRPC, event streams, and responses without a body.</summary>
    public static PendingBody? Find(HttpResponseMessage response, CallOutcome outcome, TimeSpan latency)
    {
        if (!outcome.IsServed() || response.StatusCode is < HttpStatusCode.OK or HttpStatusCode.NoContent or HttpStatusCode.NotModified
            || response.RequestMessage?.Method.Method is "HEAD" or "CONNECT")
        {
            return null;
        }

        // The typed properties would allocate, and change the spelling of forwarded headers.
        var headers = response.Content.Headers.NonValidated;
        if (headers.TryGetValues("Content-Length", out var text) && long.TryParse(text.ToString(), provider: null, out var length))
        {
            return length == 0 ? null : new(outcome, length <= ShortBytesMax, latency);
        }

        var type = headers.TryGetValues("Content-Type", out text) ? text.ToString() : null;
        return CallOutcomes.IsSubscription(type, hasGrpcTimeout: false, type) ? null : new(outcome, IsShort: false, latency);
    }

    /// <summary>Returns the outcome and the latency. Clients also cancel good downloads and streams.</summary>
    public (CallOutcome Outcome, TimeSpan? Waited) End(bool isBroken, bool isCancelled, TimeSpan total) =>
        isBroken || (isCancelled && IsShort && total - Latency >= ServiceTraffic.HangMin) ? (CallOutcome.ServerError, Latency)
        : !isCancelled ? (Outcome, Latency)
        : IsShort ? (CallOutcome.Abandoned, total)
        : (Outcome, null);
}
