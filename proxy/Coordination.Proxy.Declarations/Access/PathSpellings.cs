using System.Buffers;

namespace Coordination.Proxy;

/// <summary>Finds the other paths that servers can read in an ambiguous path. <see cref="ReservedPaths"/> has the same rules.</summary>
internal static class PathSpellings
{
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~/");

    /// <summary>Returns at most four encoded paths; none if the path is not ambiguous.</summary>
    /// <param name="path">The path as routes see it, without an encoded <c>..</c>.</param>
    /// <param name="prefixLength">The length of the prefix that the route may remove.</param>
    public static string[] FindOthers(string path, int prefixLength)
    {
        if (!path.AsSpan().ContainsAnyExcept(Plain) && !path.Contains("//", StringComparison.Ordinal)
            && !path.Contains("./", StringComparison.Ordinal) && !path.EndsWith('.'))
        {
            return [];
        }

        // Some servers remove path parameters before they decode slashes, and others afterwards.
        List<string> readings = [path, string.Join('/', path.Split('/').Select(static segment => segment.Split(';')[0]))];
        if (path[prefixLength..] is ['/', '/' or '\\', ..] rest)
        {
            // A URL parser reads "//x/admin" as a host and a path. A backslash ends the host too, unless it was encoded.
            var host = rest.TrimStart('/', '\\');
            int[] ends = [host.IndexOf('/', StringComparison.Ordinal), host.AsSpan().IndexOfAny('/', '\\')];
            readings.AddRange(ends.Select(end => path[..prefixLength] + (end < 0 ? "/" : host[end..])));
        }

        return
        [
            .. readings.Select(Normalize).Where(other => other != path).Distinct()
                .Select(static other => new PathString(other.Replace("%", "%25", StringComparison.Ordinal)).ToUriComponent()),
        ];
    }

    private static string Normalize(string path)
    {
        var last = Uri.UnescapeDataString(Uri.UnescapeDataString(path)).Split('/', '\\')[^1];
        var normalized = string.Concat(ReservedPaths.Normalize(path).Select(static segment => $"/{segment}"));
        return ReservedPaths.Normalize(last).Count == 0 ? $"{normalized}/" : normalized;
    }
}
