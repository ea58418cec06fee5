using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>The transforms of a route that <see cref="DirectRequest"/> can apply.</summary>
/// <param name="RemovedPrefix">The prefix that is removed from paths; empty for none.</param>
/// <param name="KeepsHost">Whether instances get the client's <c>Host</c> header.</param>
/// <param name="Forwarded">Provides the <c>X-Forwarded-</c> headers.</param>
internal sealed record DirectRoute(PathString RemovedPrefix, bool KeepsHost, ForwardedTransform Forwarded)
{
    private const string OriginalHost = "RequestHeaderOriginalHost";

    /// <summary>Returns null if the route has other transforms.</summary>
    public static DirectRoute? Find(RouteConfig route, CoordinationProxyOptions options)
    {
        string? prefix = null;
        var keepsHost = false;
        foreach (var transform in route.Transforms ?? [])
        {
            if (prefix is null && transform.TryGetValue(ForwardedHeaders.RemovedPrefix, out prefix))
            {
                continue;
            }

            if (!bool.TryParse(transform.GetValueOrDefault(OriginalHost), out keepsHost))
            {
                return null;
            }
        }

        return new DirectRoute(new PathString(prefix), keepsHost, new ForwardedTransform([.. options.TrustedProxies], prefix));
    }
}
