using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.Model;
using Yarp.ReverseProxy.SessionAffinity;

namespace Coordination.Proxy;

/// <summary>
/// Session affinity by a cookie, which contains a hash of the instance's id and is valid for all proxies. Each service has its own cookie
/// name. Cookies with the declared name, which older versions of the proxy set, are still accepted. Any thread.
/// </summary>
internal sealed class StickyCookies(SiteSelection sites) : ISessionAffinityPolicy
{
    public const string PolicyName = "Coordination";

    private readonly ConditionalWeakTable<DestinationState, string> _hashes = [];

    /// <inheritdoc/>
    public string Name => PolicyName;

    /// <summary>Returns the name of a service's cookie.</summary>
    /// <param name="sticky">The declared name, which several services may share.</param>
    /// <param name="service">The service.</param>
    public static string NameFor(string sticky, string service) => $"{sticky}-{(uint)StableHash.Of(service.ToLowerInvariant()):x8}";

    /// <inheritdoc/>
    public AffinityResult FindAffinitizedDestinations(
        HttpContext context, ClusterState cluster, SessionAffinityConfig config, IReadOnlyList<DestinationState> destinations)
    {
        if (FindHash(context, cluster, config) is not { } hash)
        {
            return new AffinityResult(null, AffinityStatus.AffinityKeyNotSet);
        }

        var rolledBack = ClusterPolicy.Of(cluster.Model.Config).RolledBack;
        foreach (var destination in DrainingReserve.Preferred(destinations))
        {
            if (HashOf(destination) == hash && (rolledBack is null || DestinationTraits.FindVersion(destination) != rolledBack)
                && sites.HasShare(cluster, destination))
            {
                return new AffinityResult(destination, AffinityStatus.OK);
            }
        }

        return new AffinityResult(null, AffinityStatus.DestinationNotFound);
    }

    /// <inheritdoc/>
    public void AffinitizeResponse(HttpContext context, ClusterState cluster, SessionAffinityConfig config, DestinationState destination)
    {
        // The instance in the cookie may have failed. Replace it with the one that responded.
        if (FindHash(context, cluster, config) != HashOf(destination))
        {
            var sameSite = CookieAttributes.FindSameSite(context) ?? SameSiteMode.Lax;
            var cookie = new CookieOptions { Path = "/", HttpOnly = true, SameSite = sameSite, Secure = HttpsRedirect.IsEnforced(context) };
            context.Response.Cookies.Append(config.AffinityKeyName, HashOf(destination), cookie);
        }
    }

    private static string? FindHash(HttpContext context, ClusterState cluster, SessionAffinityConfig config) =>
        context.Request.Cookies[config.AffinityKeyName]
        ?? (ClusterPolicy.Of(cluster.Model.Config).Sticky is { } bare ? context.Request.Cookies[bare] : null);

    /// <summary>
    /// Returns the value of the cookie: XXH64 of the id in upper case, as UTF-16. All versions of the proxy use this format.
    /// </summary>
    private string HashOf(DestinationState destination) => _hashes.GetValue(destination, static destination => Convert.ToHexStringLower(
        XxHash64.Hash(MemoryMarshal.AsBytes(destination.DestinationId.ToUpperInvariant().AsSpan()))));
}
