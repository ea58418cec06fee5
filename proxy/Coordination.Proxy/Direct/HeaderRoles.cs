using System.Collections.Frozen;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>What a header means to the proxy.</summary>
internal enum HeaderRole
{
    /// <summary>Nothing: it is passed on.</summary>
    Content,
    Host,
    ContentLength,
    Expect,
    Forwarded,
    XForwarded,

    /// <summary>This role and the following ones concern one connection, so their headers are never passed on.</summary>
    Connection,
    TransferEncoding,

    /// <summary>It asks for another protocol, or for trailers.</summary>
    Negotiation,
    Dropped,
}

/// <summary>Finds the role of a header. The headers that are not passed on are the same as in YARP's forwarder.</summary>
internal static class HeaderRoles
{
    private static readonly FrozenDictionary<string, HeaderRole> Roles = new (HeaderRole Role, string[] Names)[]
    {
        (HeaderRole.Host, [HeaderNames.Host]),
        (HeaderRole.ContentLength, [HeaderNames.ContentLength]),
        (HeaderRole.Expect, [HeaderNames.Expect]),
        (HeaderRole.Forwarded, [ForwardedTransform.Forwarded]),
        (HeaderRole.XForwarded, [ForwardedTransform.For, ForwardedTransform.Proto, ForwardedTransform.Host, ForwardedTransform.Prefix]),
        (HeaderRole.Connection, [HeaderNames.Connection]),
        (HeaderRole.TransferEncoding, [HeaderNames.TransferEncoding]),
        (HeaderRole.Negotiation, [HeaderNames.TE, HeaderNames.Upgrade]),
        (HeaderRole.Dropped,
        [
            "ALPN", "Alt-Svc", "Close", "HTTP2-Settings", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authentication-Info",
            "Proxy-Authorization", "Proxy-Connection", "Proxy-Features", "Proxy-Instruction", "Security-Scheme",
            "Upgrade-Insecure-Requests",
        ]),
    }.SelectMany(static group => group.Names.Select(name => KeyValuePair.Create(name, group.Role)))
        .ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Headers that a recipient needs before the content (RFC 9110, section 6.5.1).</summary>
    private static readonly FrozenSet<string> Leading = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "Age", "Authorization", "Cache-Control", "Content-Disposition", "Content-Encoding",
        "Content-Length", "Content-Location", "Content-Range", "Content-Type", "Date", "Expect", "Expires", "Host", "Location", "Pragma",
        "Range", "Retry-After", "Set-Cookie", "Trailer", "Vary", "Warning", "WWW-Authenticate");

    /// <summary>Returns whether a trailer is passed on.</summary>
    public static bool CanTrail(string name) => Of(name) < HeaderRole.Connection && !Leading.Contains(name);

    public static HeaderRole Of(string name) => Roles.TryGetValue(name, out var role) ? role : HeaderRole.Content;
}
