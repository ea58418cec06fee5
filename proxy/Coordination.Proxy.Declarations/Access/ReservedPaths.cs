namespace Coordination.Proxy;

/// <summary>
/// Keeps requests of one route away from the paths that another route of the service protects. Servers normalize paths in different ways:
/// <c>//admin</c>, <c>/admin;x</c> and <c>/admin%2Fx</c> do not match the route <c>/admin</c>, but many servers treat them as that path.
/// </summary>
internal sealed class ReservedPaths(IEnumerable<string> prefixes, string? exactPrefix)
{
    private const string Parent = "..";

    private static readonly AccessRefusal Ambiguous = new(
        StatusCodes.Status400BadRequest, "The path has an encoded '..', which this route does not allow.");

    private static readonly AccessRefusal Reserved = new(
        StatusCodes.Status403Forbidden, "This path belongs to a route with access rules, and the request does not match that route.");

    private readonly List<string>[] _prefixes = [.. prefixes.Select(Normalize)];

    /// <summary>Returns the refusal of a path; null if the route may serve it.</summary>
    public AccessRefusal? Check(PathString requested)
    {
        var path = requested.Value ?? string.Empty;
        if (exactPrefix is not null && !path.StartsWith(exactPrefix, StringComparison.Ordinal))
        {
            return Reserved;
        }

        if (_prefixes.Length == 0 && !path.AsSpan().ContainsAny('.', '%'))
        {
            return null;
        }

        // Some servers remove path parameters before they decode slashes, and others afterwards.
        return Check(Normalize(path)) ?? CheckWithoutHost(path)
            ?? (path.Contains(';', StringComparison.Ordinal)
                ? Check(Normalize(string.Join('/', path.Split('/').Select(static segment => segment.Split(';')[0]))))
                : null);
    }

    /// <summary>A URL parser reads <c>//x/admin</c> as a host and a path. The instance can get it after a prefix was removed.</summary>
    private AccessRefusal? CheckWithoutHost(string text)
    {
        var start = text.Replace('\\', '/').IndexOf("//", StringComparison.Ordinal);
        if (start < 0)
        {
            return null;
        }

        // The host ends at the next slash. Each backslash before that can end it too, unless it was encoded.
        var parts = text[start..].TrimStart('/', '\\').Split('/', 2);
        var (before, host, after) = (Normalize(text[..start]), Normalize(parts[0]), Normalize(parts.ElementAtOrDefault(1) ?? string.Empty));
        return Enumerable.Range(0, host.Count + 1).Any(end => IsReserved(before.Concat(host.Skip(end)).Concat(after))) ? Reserved : null;
    }

    private AccessRefusal? Check(List<string> segments) => segments.Contains(Parent) ? Ambiguous : IsReserved(segments) ? Reserved : null;

    private bool IsReserved(IEnumerable<string> segments) =>
        _prefixes.Any(prefix => segments.Take(prefix.Count).SequenceEqual(prefix, StringComparer.OrdinalIgnoreCase));

    /// <summary>Returns the segments as the most lenient server reads them. Windows ignores final dots and spaces.</summary>
    public static List<string> Normalize(string path)
    {
        List<string> segments = [];
        foreach (var segment in Uri.UnescapeDataString(Uri.UnescapeDataString(path)).Split('/', '\\'))
        {
            var name = segment.Split([';', '?', '#', '\0'], 2)[0].Trim();
            var trimmed = name.TrimEnd('.', ' ');
            if (trimmed.Length > 0 || name.StartsWith(Parent, StringComparison.Ordinal))
            {
                segments.Add(trimmed.Length > 0 ? trimmed : Parent);
            }
        }

        return segments;
    }
}
