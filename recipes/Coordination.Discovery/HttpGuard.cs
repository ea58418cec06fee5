using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace Coordination.Discovery;

/// <summary>Lets the host of a <see cref="PlainHttpServer"/> admit its connections and requests.</summary>
/// <param name="Connections">The middleware for connections.</param>
/// <param name="Requests">The middleware for requests.</param>
/// <param name="Reserve">Raises the memory of the current response to a size, or throws a <see cref="BadHttpRequestException"/>.</param>
/// <param name="ReserveWait">Reserves memory that a request keeps while it waits, or throws the same exception.</param>
internal sealed record HttpGuard(
    Func<ConnectionDelegate, ConnectionDelegate> Connections, Func<RequestDelegate, RequestDelegate> Requests, Action<long> Reserve,
    Action<HttpContext, long> ReserveWait)
{
    private static readonly AsyncLocal<HttpGuard?> Flow = new();

    /// <summary>Gets the guard of the current request; null if it has none.</summary>
    public static HttpGuard? Current => Flow.Value;

    /// <summary>Returns a handler that admits the requests of another one.</summary>
    public RequestDelegate Protect(RequestDelegate respond)
    {
        var admit = Requests(async http =>
        {
            Flow.Value = this;
            await respond(http).ConfigureAwait(false);
        });
        return async http =>
        {
            // Handlers run inside the dispatch of socket events. Many of them would delay all other sockets, and the host would not notice.
            if (ThreadPool.PendingWorkItemCount > 0)
            {
                await Task.Yield();
            }

            await admit(http).ConfigureAwait(false);
        };
    }
}
