namespace Coordination.Proxy;

/// <summary>Rejects the paths that <see cref="PathTraversal"/> finds. Any thread.</summary>
internal static class PathTraversalCheck
{
    /// <summary>The middleware.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // ASP.NET Core has decoded encoded dots and resolved plain ".." segments before routing.
        if (context.Request.Path.Value is not { } path || !path.Contains("..", StringComparison.Ordinal)
            || !PathTraversal.IsLeft(path, context.GetReverseProxyFeature().Route.Config.Match.Path))
        {
            return next(context);
        }

        ErrorResponse.Set(context, StatusCodes.Status400BadRequest, ProxyError.RequestDenied, PathTraversal.Reason);
        return Task.CompletedTask;
    }
}
