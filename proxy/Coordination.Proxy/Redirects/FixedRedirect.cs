using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Responds to the requests of a route with a redirect. Any thread.</summary>
internal sealed class FixedRedirect(RouteConfig route, RedirectEntry redirect)
{
    /// <summary>The number of segments in the route's prefix. Its pattern ends with a segment for the rest.</summary>
    private readonly int _prefixSegments = route.Match.Path!.Count('/') - 1;

    public Task InvokeAsync(HttpContext context)
    {
        var target = RequestTarget.Of(context.Request);
        var location = redirect.KeepPath == true ? Append(target, context.Request.PathBase) : redirect.To!;

        // A redirect from /docs to /docs/v2 also matches its own target, if no other route does.
        if (location == target || IsBelowTarget(context.Request.Path))
        {
            ErrorResponse.Set(
                context, StatusCodes.Status404NotFound, ProxyError.DestinationNotFound, "No route matches the target of a redirect.");
            return Task.CompletedTask;
        }

        context.Response.StatusCode = redirect.Status!.Value;
        context.Response.Headers.Location = location;
        return Task.CompletedTask;
    }

    private string Append(string target, PathString pathBase)
    {
        var path = target.Split('?', 2)[0];
        var rest = path.Split('/')[(1 + pathBase.Value.AsSpan().Count('/') + _prefixSegments)..];

        // Browsers read a location that begins with "//" or "/\" as the URL of another host.
        var appended = string.Join('/', rest).Replace("\\", "%5C", StringComparison.Ordinal).TrimStart('/');
        return (rest.Length == 0 ? redirect.To : $"{redirect.To!.TrimEnd('/')}/{appended}") + target[path.Length..];
    }

    private bool IsBelowTarget(PathString path) => redirect is { KeepPath: true, To: ['/', ..] to }
        && to.TrimEnd('/').Count('/') > _prefixSegments && path.StartsWithSegments(PathString.FromUriComponent(to.TrimEnd('/')));
}
