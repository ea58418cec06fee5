using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>
/// Gives a WebSocket in HTTP/2 the headers of an upgrade before it is routed. An instance can receive these headers, so a route with a rule
/// for them must match. YARP does not forward them.
/// </summary>
internal sealed class WebSocketHeaders : IStartupFilter
{
    /// <inheritdoc/>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(static (context, inner) =>
        {
            if (HttpMethods.IsConnect(context.Request.Method)
                && context.Features.Get<IHttpExtendedConnectFeature>() is { Protocol: { } protocol })
            {
                (context.Request.Headers.Upgrade, context.Request.Headers.Connection) = (protocol, HeaderNames.Upgrade);
            }

            return inner(context);
        });
        next(application);
    };
}
