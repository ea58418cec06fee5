using Coordination.Api.Calls;
using Microsoft.Net.Http.Headers;

namespace Coordination.Server.Http;

/// <summary>
/// Restricts plain HTTP requests from browsers as etcd does: to pages of allowed origins (<c>--cors</c>), and to allowed host names
/// (<c>--host-whitelist</c>), which prevents DNS rebinding. gRPC is not affected, because browsers do not use it. Thread-safe.
/// </summary>
internal sealed class BrowserAccess(NodeOptions options)
{
    private const string Any = "*";

    private readonly bool _isOpen = options.AllowedOrigins.Contains(Any);
    private readonly bool _hasAnyName = options.AllowedHosts.Contains(Any);

    /// <summary>The middleware.</summary>
    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        if (!HttpProtocol.IsHttp11(http.Request.Protocol) || !ClientPort.Has(http))
        {
            return next(http);
        }

        if (FindHostRefusal(http.Request) is { } refusal)
        {
            http.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
            return PlainText.WriteAsync(http, refusal);
        }

        Allow(http);
        return HttpMethods.IsOptions(http.Request.Method) ? Task.CompletedTask : next(http);
    }

    /// <summary>Returns why the host name of a request is not allowed; null if it is.</summary>
    public string? FindHostRefusal(HttpRequest request) =>
        _hasAnyName || options.AllowedHosts.Contains(request.Host.Host, StringComparer.OrdinalIgnoreCase)
            ? null
            : $"There is no host {request.Host.Host} here. --host-whitelist says under which names this node is asked.\n";

    private void Allow(HttpContext http)
    {
        string? origin = http.Request.Headers.Origin;
        if (!_isOpen && (origin is null || !options.AllowedOrigins.Contains(origin)))
        {
            return;
        }

        var headers = http.Response.Headers;
        headers[HeaderNames.AccessControlAllowOrigin] = _isOpen ? Any : origin;
        headers[HeaderNames.AccessControlAllowMethods] = "POST, GET, OPTIONS, PUT, DELETE";
        headers[HeaderNames.AccessControlAllowHeaders] = "accept, content-type, authorization";
    }
}
