using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace Coordination.Proxy;

/// <summary>Removes the request headers that instances of a protected service must only get from the proxy. Any thread.</summary>
internal sealed class IdentityHeaders(IEnumerable<string> identity)
{
    /// <summary>IIS and some frameworks use these headers instead of the path that was checked.</summary>
    private readonly string[] _names = [.. identity, "X-Original-URL", "X-Rewrite-URL"];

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

    public void Remove(IHeaderDictionary headers)
    {
        foreach (var name in headers.Keys.Where(Contains).ToList())
        {
            headers.Remove(name);
        }

        // Headers that are named in "Connection" are not forwarded, so a client could suppress the proxy's values.
        if (headers.Connection.Count > 0 && headers.GetCommaSeparatedValues(HeaderNames.Connection) is var options && options.Any(Contains))
        {
            headers.Connection = new StringValues([.. options.Where(option => DeclarationCheck.IsToken(option) && !Contains(option))]);
        }
    }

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
