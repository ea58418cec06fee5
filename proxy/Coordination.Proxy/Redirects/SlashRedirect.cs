namespace Coordination.Proxy;

/// <summary>Redirects <c>/site</c> to <c>/site/</c>, so that browsers resolve the page's relative links within the route.</summary>
internal sealed class SlashRedirect(string path, RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (path == "/" || !path.Equals(request.Path.Value, StringComparison.OrdinalIgnoreCase)
            || !(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) || request.Headers.Upgrade.Count > 0)
        {
            return next(context);
        }

        var query = RequestTarget.Escape(request.QueryString.ToUriComponent());
        context.Response.Redirect($"{request.PathBase.Add(request.Path).ToUriComponent()}/{query}", permanent: true, preserveMethod: true);
        return Task.CompletedTask;
    }
}
