using System.Net;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Finds the scheme that the client used. Behind trusted proxies, it comes from <c>X-Forwarded-Proto</c>. Any thread.</summary>
internal sealed class PublicScheme(IOptions<CoordinationProxyOptions> options)
{
    private readonly IPNetwork[] _trusted = [.. options.Value.TrustedProxies];

    public bool IsHttps(HttpContext context) =>
        context.Request.Headers[ForwardedTransform.Proto] is [{ Length: > 0 } schemes, ..]
        && context.Connection.RemoteIpAddress is { } peer && ClientAddress.IsTrusted(peer, _trusted)
            ? schemes.StartsWith(Uri.UriSchemeHttps, StringComparison.OrdinalIgnoreCase)
                || schemes.StartsWith(Uri.UriSchemeWss, StringComparison.OrdinalIgnoreCase)
            : context.Request.IsHttps;
}
