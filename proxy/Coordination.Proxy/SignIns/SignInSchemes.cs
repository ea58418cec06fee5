using System.Net.Http.Headers;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Recognizes the authentication schemes that sign in a connection instead of a request (RFC 4559, section 6).</summary>
internal static class SignInSchemes
{
    /// <summary>The beginnings of their names. IIS offers Negotiate also as "Nego2".</summary>
    private static readonly string[] Prefixes = ["NTLM", "Nego", "Kerberos"];

    /// <summary>Returns whether a header has a token of such a scheme. A name without a token is only an offer.</summary>
    public static bool HasToken(StringValues header)
    {
        foreach (var value in header)
        {
            if (HasToken(value.AsSpan()))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether a request to an instance has a token of such a scheme.</summary>
    public static bool HasToken(HttpRequestHeaders headers) =>
        HasToken(headers, HeaderNames.Authorization) || HasToken(headers, HeaderNames.ProxyAuthorization);

    private static bool HasToken(HttpRequestHeaders headers, string name) =>
        headers.NonValidated.TryGetValues(name, out var values) && HasToken(values.ToString().AsSpan());

    private static bool HasToken(ReadOnlySpan<char> list)
    {
        foreach (var range in list.Split(','))
        {
            var item = list[range].Trim();
            foreach (var prefix in Prefixes)
            {
                if (item.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) && item.ContainsAny(' ', '\t'))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
