using System.Buffers;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Proxy;

/// <summary>
/// Restores the spelling of path and query that the client sent. ASP.NET Core decodes paths for routing, and encoding them again cannot
/// distinguish <c>a%2Fb</c> from <c>a%252Fb</c>. Any thread.
/// </summary>
internal static class RequestTarget
{
    /// <summary>Characters that reach the instance unchanged when a path is decoded and encoded again.</summary>
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~/?=&");

    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>Returns the address of a forwarded request, with path and query as the client sent them.</summary>
    /// <param name="address">The address that YARP made from the decoded path, after all transforms.</param>
    /// <param name="request">The client's request.</param>
    public static Uri Restore(Uri address, HttpRequest request)
    {
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget;
        if (string.IsNullOrEmpty(target) || !target.AsSpan().ContainsAnyExcept(Plain))
        {
            return address;
        }

        var path = RestorePath(address.AbsolutePath, PathOf(target));
        return At(address.GetLeftPart(UriPartial.Authority), path + RestoreQuery(address.Query, request.QueryString));
    }

    /// <summary>Returns path and query of a request as the client sent them, with dot segments resolved, for use in a header.</summary>
    public static string Of(HttpRequest request)
    {
        var path = request.PathBase.Add(request.Path).ToUriComponent();
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget;
        return (string.IsNullOrEmpty(target) ? path : RestorePath(path, PathOf(target))) + Escape(request.QueryString.ToUriComponent());
    }

    /// <summary>Encodes a decoded path in the one spelling that means the same as the client's: <c>%2561</c> is not <c>%61</c>.</summary>
    public static string Normalize(PathString path, HttpRequest request)
    {
        if (path.Value?.Contains('%', StringComparison.Ordinal) != true)
        {
            return path.ToUriComponent();
        }

        // Only the target shows whether the client has sent an encoded slash, or has encoded its percent sign.
        var target = request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget;
        var (segments, sent) = (path.Value.Split('/'), WithoutDots(string.IsNullOrEmpty(target) ? string.Empty : PathOf(target)));
        for (var i = 1; i < segments.Length; i++)
        {
            var original = i <= sent.Count && Decode($"/{sent[^i]}").Value == $"/{segments[^i]}" ? sent[^i] : null;
            segments[^i] = (original is null ? segments[^i] : Uri.UnescapeDataString(original))
                .Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal);
        }

        return new PathString(string.Join('/', segments)).ToUriComponent();
    }

    /// <summary>Makes an address whose path and query stay as they are written.</summary>
    /// <param name="authority">Scheme, host and port.</param>
    /// <param name="pathAndQuery">The rest, from its slash.</param>
    public static Uri At(string authority, string pathAndQuery) => new(authority + pathAndQuery, AsWritten);

    /// <summary>
    /// Replaces the last segments of a path with those that the client sent, as long as they mean the same. Segments that a transform
    /// removed or changed stay as the transform left them, so that the instance never gets another path than the one that was routed.
    /// </summary>
    /// <param name="path">The encoded path.</param>
    /// <param name="sent">The path as the client sent it.</param>
    public static string RestorePath(string path, string sent)
    {
        var segments = path.Split('/');
        var originals = WithoutDots(sent);
        for (int i = segments.Length - 1, j = originals.Count - 1; i > 0 && j > 0 && IsSame(segments[i], originals[j]); i--, j--)
        {
            segments[i] = Escape(originals[j]);
        }

        return string.Join('/', segments);
    }

    /// <summary>Returns a path as routes see it: without dot segments, and decoded except for slashes.</summary>
    public static PathString Decode(string sent) => PathString.FromUriComponent(string.Join('/', WithoutDots(sent)));

    /// <summary>The path of a request target, which can be a whole URL.</summary>
    private static string PathOf(string target)
    {
        var authority = target[0] == '/' ? -1 : target.IndexOf("://", StringComparison.Ordinal);
        var begin = authority < 0 ? 0 : target.IndexOfAny(['/', '?'], authority + 3);
        if (begin < 0)
        {
            return string.Empty;
        }

        var end = target.IndexOf('?', begin);
        return end < 0 ? target[begin..] : target[begin..end];
    }

    /// <summary>The segments that are left when <c>.</c> and <c>..</c> are resolved (RFC 3986, section 5.2.4), as for routing.</summary>
    private static List<string> WithoutDots(string path)
    {
        List<string> kept = [];
        var segments = path.Split('/');
        for (var i = 0; i < segments.Length; i++)
        {
            var name = segments[i].Replace("%2e", ".", StringComparison.OrdinalIgnoreCase);
            if (name is not ("." or ".."))
            {
                kept.Add(segments[i]);
                continue;
            }

            if (name == ".." && kept.Count > 1)
            {
                kept.RemoveAt(kept.Count - 1);
            }

            if (i == segments.Length - 1)
            {
                kept.Add(string.Empty);
            }
        }

        return kept;
    }

    /// <summary>Returns whether two encoded segments have the same decoded form. Encoded slashes are never decoded.</summary>
    private static bool IsSame(string encoded, string sent) => encoded == sent
        || Uri.UnescapeDataString(encoded) == Uri.UnescapeDataString(sent.Replace("%2f", "%252f", StringComparison.Ordinal)
            .Replace("%2F", "%252F", StringComparison.Ordinal));

    /// <summary>The query that the client sent, unless a transform changed it.</summary>
    private static string RestoreQuery(string query, QueryString sent) =>
        sent.HasValue && query == new Uri($"http://localhost/{sent.ToUriComponent()}").Query ? Escape(sent.Value!) : query;

    /// <summary>Encodes what would end a request line or a path. HTTP/2 allows it in a path, and HTTP/1.1 does not.</summary>
    public static string Escape(string text) => text.All(IsAllowed)
        ? text
        : string.Concat(text.EnumerateRunes().Select(rune =>
            rune.IsBmp && IsAllowed((char)rune.Value) ? rune.ToString() : Uri.EscapeDataString(rune.ToString())));

    private static bool IsAllowed(char character) => character is > ' ' and < '\x7f' and not '#';
}
