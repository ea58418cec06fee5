using System.Net;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Forwards upgrades that YARP would remove, such as Docker's <c>Upgrade: tcp</c>. YARP relays the connection after 101.</summary>
internal static class OtherUpgrades
{
    /// <summary>
    /// Protocols that this class skips. YARP already forwards WebSocket and SPDY. An upgrade to HTTP or TLS would let the client send
    /// requests that bypass the routes.
    /// </summary>
    private static readonly string[] LeftOut = ["websocket", "SPDY/", "h2", "h3", "HTTP", "TLS"];

    /// <summary>YARP sends each upgrade to SPDY as a GET, which the HTTP client would repeat.</summary>
    public static void RestoreMethod(HttpContext context, HttpRequestMessage request)
    {
        if (request.Method == HttpMethod.Get && !HttpMethods.IsGet(context.Request.Method)
            && context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true })
        {
            request.Method = HttpMethod.Parse(context.Request.Method);
        }
    }

    public static void Offer(HttpContext context, HttpRequestMessage request)
    {
        if (context.Request.Headers.Upgrade is [{ } protocol] && request.Version == HttpVersion.Version11
            && context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            && protocol.Split('/', 2).All(DeclarationCheck.IsToken)
            && !LeftOut.Any(start => protocol.StartsWith(start, StringComparison.OrdinalIgnoreCase)))
        {
            request.Headers.TryAddWithoutValidation(HeaderNames.Connection, HeaderNames.Upgrade);
            request.Headers.TryAddWithoutValidation(HeaderNames.Upgrade, protocol);
        }
    }
}
