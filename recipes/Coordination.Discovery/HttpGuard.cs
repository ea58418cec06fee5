using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace Coordination.Discovery;

/// <summary>Lets the host of a <see cref="PlainHttpServer"/> admit its connections and requests.</summary>
/// <param name="Connections">The middleware for connections.</param>
/// <param name="Requests">The middleware for requests.</param>
/// <param name="Reserve">Raises the memory of the current response to a size, or throws a <see cref="BadHttpRequestException"/>.</param>
/// <param name="ReserveWait">Reserves memory that a request keeps while it waits, or throws the same exception.</param>
internal sealed record HttpGuard(
    Func<ConnectionDelegate, ConnectionDelegate> Connections, Func<RouteKind, HttpContext, RequestDelegate, Task> Requests,
    Action<long> Reserve, Action<HttpContext, long> ReserveWait)
{
    private static readonly AsyncLocal<HttpGuard?> Flow = new();

    /// <summary>Gets the guard of the current request; null if it has none.</summary>
    public static HttpGuard? Current => Flow.Value;

    /// <summary>Gets the function that returns the kind of a request's route.</summary>
    public Func<HttpContext, RouteKind> KindOf { get; init; } = static _ => RouteKind.Records;

    /// <summary>Returns a handler that admits the requests of another one.</summary>
    public RequestDelegate Protect(RequestDelegate respond)
    {
        RequestDelegate admitted = async http =>
        {
            Flow.Value = this;
            await respond(http).ConfigureAwait(false);
        };
        return async http =>
        {
            // Handlers run inside the dispatch of socket events. Many of them would delay all other sockets, and the host would not notice.
            if (ThreadPool.PendingWorkItemCount > 0)
            {
                await Task.Yield();
            }

            await Requests(KindOf(http), http, admitted).ConfigureAwait(false);
        };
    }
}
