using System.Net;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Forwards upgrades that YARP would remove, such as Docker's <c>Upgrade: tcp</c>. YARP relays the connection after 101.</summary>
internal static class OtherUpgrades
{
    /// <summary>
    /// YARP forwards the first two itself. After the others, a client could send requests to the instance that no route allows.
    /// </summary>
    private static readonly string[] LeftOut = ["websocket", "SPDY/", "h2", "h3", "HTTP", "TLS"];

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
