using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Removes the request headers that instances of a protected service must only get from the proxy. Any thread.</summary>
internal sealed class IdentityHeaders(RouteProtection protection)
{
    /// <summary>IIS, oauth2-proxy and some frameworks use these instead of the checked path. Load balancers pass them on.</summary>
    private static readonly string[] Targets =
    [
        "X-Original-URL", "X-Original-URI", "X-Rewrite-URL", "X-Forwarded-Uri", "X-Forwarded-Path", "X-Forwarded-Method",
        "X-Original-Method", "X-Replaced-Path",
    ];

    private static readonly string[] MethodOverrides = ["X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"];

    /// <summary>The prefixes of headers in which CDNs and authenticating proxies describe the client.</summary>
    private static readonly string[] FromProxies =
    [
        "X-Auth-Request-", "X-WebAuth-", "X-Remote-", "Remote-", "X-Client-IP", "Client-IP", "True-Client-IP", "CF-Connecting-IP",
        "Fastly-Client-IP", "X-Cluster-Client-IP", "X-Envoy-",
    ];

    private readonly string[] _names = [.. protection.IdentityHeaders, .. Targets, .. protection.HasMethodRules ? MethodOverrides : []];

    /// <summary>Compares the start of a header name as CGI, PHP and WSGI do, for which <c>X_User</c> is <c>X-User</c>.</summary>
    public static bool StartsWith(string name, string prefix)
    {
        var length = 0;
        while (length < name.Length && length < prefix.Length && Fold(name[length]) == Fold(prefix[length]))
        {
            length++;
        }

        return length == prefix.Length;
    }

    public void Remove(HttpContext context)
    {
        var (headers, behindProxy) = (context.Request.Headers, context.Features.Get<ClientAddress>());
        foreach (var name in headers.Keys.Where(name => Contains(name) || IsForged(name, behindProxy is not null)).ToList())
        {
            headers.Remove(name);
        }

        // A load balancer that only writes X-Forwarded-For passes on the client's value.
        if (behindProxy is not null && headers.ContainsKey(ForwardingHeaders.RealAddress))
        {
            headers[ForwardingHeaders.RealAddress] = behindProxy.Value.ToString();
        }

        // Headers that are named in "Connection" are not forwarded, so a client could suppress the proxy's values.
        if (headers.Connection.Count > 0 && headers.GetCommaSeparatedValues(HeaderNames.Connection) is var options && options.Any(IsKept))
        {
            headers.Connection = new StringValues([.. options.Where(option => DeclarationCheck.IsToken(option) && !IsKept(option))]);
        }
    }

    private static bool IsForged(string name, bool isTrusted) =>
        ForwardingHeaders.IsForged(name, isTrusted) || (!isTrusted && FromProxies.Any(prefix => StartsWith(name, prefix)));

    private bool IsKept(string name) => Contains(name) || AccessCheck.Credentials.Contains(name, StringComparer.OrdinalIgnoreCase);

    private bool Contains(string name)
    {
        foreach (var known in _names)
        {
            if (known.Length == name.Length && StartsWith(name, known))
            {
                return true;
            }
        }

        return false;
    }

    private static char Fold(char character) => char.IsAsciiLetterOrDigit(character) ? char.ToUpperInvariant(character) : '-';
}
