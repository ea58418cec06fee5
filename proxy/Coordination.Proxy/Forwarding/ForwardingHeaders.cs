namespace Coordination.Proxy;

/// <summary>Recognizes the headers in which a proxy describes the original request. Instances trust them.</summary>
internal static class ForwardingHeaders
{
    public const string RealAddress = "X-Real-IP";

    private static readonly string[] Names =
    [
        "Forwarded", "Forwarded-For", "X-Forwarded", RealAddress, "X-Rewrite-URL", "X-Original-URL", "X-Original-URI", "X-Original-Method",
        "X-Original-Host", "X-Original-Forwarded-For", "X-Replaced-Path",
    ];

    /// <summary>
    /// Returns whether a client has written such a header. Proxies pass on spellings like <c>X_Forwarded_For</c> unchanged, and CGI treats
    /// them as the real header.
    /// </summary>
    /// <param name="name">The name of the header.</param>
    /// <param name="isTrusted">Whether the request comes from a trusted proxy.</param>
    public static bool IsForged(string name, bool isTrusted) =>
        name is ['X' or 'x' or 'F' or 'f', ..] && (!isTrusted || name.AsSpan().ContainsAny('_', '.')) && Contains(name);

    private static bool Contains(string name)
    {
        foreach (var known in Names)
        {
            if (known.Length == name.Length && IdentityHeaders.StartsWith(name, known))
            {
                return true;
            }
        }

        return IdentityHeaders.StartsWith(name, "X-Forwarded-");
    }
}
