using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy;

/// <summary>Lets a route for GET match WebSockets in HTTP/2, which begin with CONNECT (RFC 8441) and can reach instances as GET.</summary>
internal static class WebSocketMethods
{
    /// <summary>Returns the methods that the endpoint must match, and makes it refuse other uses of CONNECT.</summary>
    public static IReadOnlyList<string> Extend(EndpointBuilder endpoint, IReadOnlyList<string> methods)
    {
        if (!methods.Contains(HttpMethods.Get) || methods.Contains(HttpMethods.Connect) || endpoint.RequestDelegate is not { } next)
        {
            return methods;
        }

        endpoint.RequestDelegate = context =>
        {
            if (!HttpMethods.IsConnect(context.Request.Method)
                || "websocket".Equals(context.Features.Get<IHttpExtendedConnectFeature>()?.Protocol, StringComparison.OrdinalIgnoreCase))
            {
                return next(context);
            }

            context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            return Task.CompletedTask;
        };
        return [.. methods, HttpMethods.Connect];
    }
}
