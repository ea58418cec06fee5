namespace Coordination.Proxy;

/// <summary>
/// Finds paths that leave their route when an instance decodes them. <c>/public/..%2Fadmin</c> matches a route for <c>/public</c>, but
/// means <c>/admin</c> to a server that treats <c>%2F</c> as a slash.
/// </summary>
internal static class PathTraversal
{
    public const string Reason = "The path leaves its route by '..' next to an encoded slash, a backslash or a semicolon.";

    /// <summary>Returns whether a path leaves its route for a server that also accepts other separators than <c>/</c>.</summary>
    /// <param name="path">The path after routing.</param>
    /// <param name="pattern">The pattern of the route, such as <c>/public/{**rest}</c>; null for any path.</param>
    public static bool IsLeft(string path, string? pattern)
    {
        var fixedSegments = (pattern ?? "/").Split('/').Skip(1).TakeWhile(segment => segment.Length > 0 && !segment.Contains('{')).Count();
        var depth = 0;
        foreach (var segment in string.Join('/', path.Split('/').Skip(1 + fixedSegments))
            .Replace("%2f", "/", StringComparison.OrdinalIgnoreCase).Replace("%5c", "/", StringComparison.OrdinalIgnoreCase)
            .Split('/', '\\'))
        {
            depth += segment.Split(';')[0] switch
            {
                "" or "." => 0,
                ".." => -1,
                _ => 1,
            };
            if (depth < 0)
            {
                return true;
            }
        }

        return false;
    }
}
