namespace Coordination.Proxy.Tests.Protection;

/// <summary>A route of the protected service.</summary>
/// <param name="Hosts">The hosts; empty for all.</param>
/// <param name="Path">The path, with a final slash.</param>
/// <param name="Strips">Whether the path is removed.</param>
/// <param name="OnlyGet">Whether it is limited to GET.</param>
/// <param name="Client">The only address that it admits; null if it is public.</param>
internal sealed record ModelRoute(string[] Hosts, string Path, bool Strips, bool OnlyGet, string? Client)
{
    public string AtInstance => Strips ? "/" : Path;
}

/// <summary>
/// Who may reach what, according to docs/reference/proxy-access.md. It uses no code of the proxy. Paths end with a slash.
/// </summary>
internal sealed class AccessModel(ModelRoute[] routes)
{
    /// <summary>Returns the path that the instance receives for a request with a plain path; null if it receives nothing.</summary>
    public string? Decide(string client, string method, string host, string path)
    {
        var route = routes.Where(one => Fit(one, host) >= 0 && Contains(one.Path, path) && (!one.OnlyGet || method == "GET"))
            .MaxBy(one => (Fit(one, host), one.Path.Length, one.OnlyGet));
        if (route is null || (route.Client ?? client) != client)
        {
            return null;
        }

        var received = route.Strips ? path[(route.Path.Length - 1)..] : path;
        return routes.Where(other => other.Client is not null && other.Client != route.Client).Any(Objects) ? null : received;

        bool Objects(ModelRoute other) =>
            (other.AtInstance.Length > route.AtInstance.Length && Contains(other.AtInstance, received))
            || (IsInside(other, route) && Contains(other.Path, path))
            || (other.AtInstance + route.AtInstance == "//" && (route.Client is null ? other.Path != route.Path : IsInside(route, other)));
    }

    /// <summary>Returns whether a client may see a path of the instance, by any request.</summary>
    public bool Allows(string client, string received)
    {
        var covering = routes.Where(route => Contains(route.AtInstance, received)).ToList();
        return covering.Where(route => route.Client is not null).MaxBy(route => route.AtInstance.Length) is not { } guard
            || covering.Exists(route => route.AtInstance.Length >= guard.AtInstance.Length && (route.Client == client
                || (route.Client is null && (route.AtInstance != guard.AtInstance || route.Path == guard.Path))));
    }

    /// <summary>Returns the paths that a strict and a lenient server understand.</summary>
    public static string[] Interpret(string target)
    {
        Stack<string> segments = [];
        foreach (var segment in Uri.UnescapeDataString(Uri.UnescapeDataString(target)).Split('/', '\\').Select(one => one.Split(';')[0]))
        {
            if (segment == "..")
            {
                segments.TryPop(out _);
            }
            else if (segment.TrimEnd('.') is { Length: > 0 } name)
            {
                segments.Push($"{name.ToLowerInvariant()}/");
            }
        }

        return [$"{target.Replace("%61", "a", StringComparison.Ordinal)}/", $"/{string.Concat(segments.Reverse())}"];
    }

    private static int Fit(ModelRoute route, string host) => route.Hosts.Length == 0 ? 0 : route.Hosts.Max(
        own => own == host ? 100 : own[0] == '*' && host.EndsWith(own[1..], StringComparison.Ordinal) ? own.Length : -1);

    private static bool IsInside(ModelRoute inner, ModelRoute outer) => inner.Path != outer.Path && Contains(outer.Path, inner.Path)
        && inner.Hosts.Concat(outer.Hosts).Append("any").Any(host => Fit(inner, host) >= 0 && Fit(outer, host) >= 0);

    private static bool Contains(string prefix, string path) => path.StartsWith(prefix, StringComparison.Ordinal);
}
