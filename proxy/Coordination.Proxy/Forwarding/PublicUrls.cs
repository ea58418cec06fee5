namespace Coordination.Proxy;

/// <summary>Converts the URLs and cookies in an instance's response to those that a client of the proxy needs.</summary>
/// <param name="prefix">The encoded prefix that was removed from the path of the request; empty for none.</param>
/// <param name="instance">The URL at which the instance was asked.</param>
/// <param name="sentHost">The <c>Host</c> that the instance received; null for its own address.</param>
/// <param name="pathBase">The prefix that was added to the path for this instance; empty for none.</param>
internal sealed class PublicUrls(string prefix, Uri instance, string? sentHost, string pathBase = "")
{
    /// <summary>Gets a value that indicates whether the route removes <c>X-Forwarded-Prefix</c>, so that no URL has the prefix.</summary>
    public bool IsPrefixHidden { get; init; }

    /// <summary>Rewrites a URL of the instance. Those of other servers, and paths that are relative to the request, stay.</summary>
    public string RewriteUrl(string url)
    {
        if (IsPath(url))
        {
            return ToRelative(AddPrefix(url));
        }

        var begin = url.IndexOf("://", StringComparison.Ordinal);
        if (begin < 0 || !Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed.Scheme is not ("http" or "https"))
        {
            return url;
        }

        var end = url.IndexOfAny(['/', '?', '#'], begin + "://".Length) is >= 0 and var found ? found : url.Length;
        var path = AddPrefix(url.AsSpan(end).StartsWith('/') ? url[end..] : $"/{url[end..]}");
        if (sentHost is not null && parsed.Authority.Equals(sentHost, StringComparison.OrdinalIgnoreCase))
        {
            return url[..end] + path;
        }

        if (parsed.IdnHost != instance.IdnHost || parsed.Port != instance.Port)
        {
            return url;
        }

        // A path is right for every name of the proxy.
        return ToRelative(path);
    }

    /// <summary>Rewrites the path of a cookie, and removes a domain that is the instance's own name.</summary>
    public string RewriteCookie(string cookie)
    {
        var parts = cookie.Split(';');

        // Browsers accept such a cookie only for the whole host.
        return cookie.StartsWith("__Host-", StringComparison.OrdinalIgnoreCase)
            ? cookie
            : string.Join(';', [parts[0], .. parts.Skip(1).Select(RewriteAttribute).OfType<string>()]);
    }

    private static bool IsPath(string url) => url is "/" or ['/', not ('/' or '\\'), ..];

    /// <summary>The dot keeps a browser from taking the first segment for a host.</summary>
    private static string ToRelative(string path) => IsPath(path) ? path : $"/.{path}";

    private static bool IsBelow(string path, string start) =>
        path.StartsWith(start, StringComparison.OrdinalIgnoreCase) && path.AsSpan(start.Length) is [] or ['/' or '?' or '#', ..];

    private static bool AreSame(string left, string right) => left.Equals(right, StringComparison.OrdinalIgnoreCase);

    private string? RewriteAttribute(string attribute) => attribute.Split('=', 2, StringSplitOptions.TrimEntries) switch
    {
        [var name, ['/', ..] path] when AreSame(name, "Path") && prefix.Length + pathBase.Length > 0 =>
            $" {name}={(path == "/" && prefix.Length > 0 ? prefix : AddPrefix(path)).Replace(";", "%3B", StringComparison.Ordinal)}",
        [var name, var domain] when AreSame(name, "Domain") && sentHost is null && AreSame(domain.TrimStart('.'), instance.IdnHost) => null,
        _ => attribute,
    };

    /// <summary>
    /// An instance that reads <c>X-Forwarded-Prefix</c> has added the prefix itself. But if the path that it received begins with the
    /// prefix too, as <c>/orders</c> does for the service <c>orders</c>, the first occurrence is part of its own paths.
    /// </summary>
    private string AddPrefix(string path)
    {
        if (pathBase.Length > 0 && IsBelow(path, pathBase))
        {
            var outside = prefix + path[pathBase.Length..];
            return outside.StartsWith('/') ? outside : $"/{outside}";
        }

        return !IsPrefixHidden && IsBelow(path, IsBelow(instance.PathAndQuery, prefix) ? prefix + prefix : prefix) ? path : prefix + path;
    }
}
