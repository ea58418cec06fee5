using Microsoft.Extensions.Primitives;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Adds <c>Secure</c> and <c>SameSite</c> to the cookies of a route. An existing <c>SameSite</c> stays, because sign-in flows depend on it.
/// </summary>
internal sealed class CookieAttributes(CookieEntry cookies, RequestDelegate next)
{
    private readonly SameSiteMode? _sameSite = FindSameSite(cookies);

    /// <summary>Returns the mode that the route of a request configures, or null.</summary>
    public static SameSiteMode? FindSameSite(HttpContext context) =>
        context.Features.Get<IReverseProxyFeature>() is { } proxied ? FindSameSite(RoutePolicy.Of(proxied.Route.Config).Cookies) : null;

    public Task InvokeAsync(HttpContext context)
    {
        context.Response.OnStarting(() =>
        {
            if (context.Response.Headers.SetCookie is { Count: > 0 } values)
            {
                context.Response.Headers.SetCookie = new StringValues([.. values.OfType<string>().Select(Complete)]);
            }

            return Task.CompletedTask;
        });
        return next(context);
    }

    private static SameSiteMode? FindSameSite(CookieEntry? cookies) =>
        cookies?.SameSite is { } mode ? Enum.Parse<SameSiteMode>(mode, ignoreCase: true) : null;

    private string Complete(string cookie)
    {
        var names = cookie.Split(';').Skip(1).Select(static part => part.Split('=')[0].Trim()).ToHashSet(StringComparer.OrdinalIgnoreCase);
        cookie = cookies.Secure != true || names.Contains("Secure") ? cookie : $"{cookie}; Secure";
        return _sameSite is null || names.Contains("SameSite") ? cookie : $"{cookie}; SameSite={_sameSite}";
    }
}
