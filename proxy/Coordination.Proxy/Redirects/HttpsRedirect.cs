using System.Globalization;

namespace Coordination.Proxy;

/// <summary>
/// Redirects HTTP to HTTPS, and adds HSTS to responses over HTTPS. ASP.NET Core's middleware for this has fixed options and no list of
/// hosts, so it cannot follow the document. Any thread.
/// </summary>
internal sealed class HttpsRedirect(ProxyConfigSource source, PublicScheme scheme)
{
    /// <summary>Returns whether a request uses HTTPS, on a host whose HTTP requests are redirected.</summary>
    public static bool IsEnforced(HttpContext context) => context.Features.Get<HttpsPolicy>() is { Port: not null };

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (source.Plan.Https is not { } policy || !policy.Covers(context.Request.Host.Host))
        {
            return next(context);
        }

        if (scheme.IsHttps(context))
        {
            context.Features.Set(policy);
            if (policy.Hsts is not null)
            {
                // A failed attempt clears the headers that were set before it.
                context.Response.OnStarting(AddHstsAsync, context);
            }

            return next(context);
        }

        if (policy.Port is not { } port)
        {
            return next(context);
        }

        Redirect(context, port);
        return Task.CompletedTask;
    }

    private static void Redirect(HttpContext context, int port)
    {
        var request = context.Request;
        if (!request.Host.HasValue || ErrorResponses.IsGrpc(request))
        {
            // gRPC clients do not follow redirects.
            ErrorResponse.Set(context, StatusCodes.Status403Forbidden, ProxyError.RequestDenied, "This host requires HTTPS.");
            return;
        }

        var host = new HostString(request.Host.Host).ToUriComponent();
        var authority = port == HttpsPolicy.PortDefault ? host : string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
        context.Response.Redirect($"https://{authority}{RequestTarget.Of(request)}", permanent: true, preserveMethod: true);
    }

    private static Task AddHstsAsync(object state)
    {
        var context = (HttpContext)state;
        context.Response.Headers.StrictTransportSecurity = context.Features.Get<HttpsPolicy>()!.Hsts;
        return Task.CompletedTask;
    }
}
