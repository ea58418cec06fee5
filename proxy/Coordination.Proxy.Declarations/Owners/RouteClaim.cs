namespace Coordination.Proxy;

/// <summary>The requests that an application may serve: a path prefix, on one host or in routes without hosts.</summary>
/// <param name="Host">The host, optionally as <c>*.name</c>; null for none.</param>
/// <param name="Path">The path prefix, as in <see cref="RouteDeclaration.Path"/>.</param>
internal sealed record RouteClaim(string? Host, string Path)
{
    /// <summary>Gets a value that is greater for the narrower of two overlapping claims. Hosts count first, as in routes.</summary>
    public (int Host, int Path) Specificity =>
        (Host is null ? 0 : Host.StartsWith('*') ? WithoutPort(Host).Length : int.MaxValue, Path.Length);

    /// <summary>Reads <c>HOST</c>, <c>HOST/PATH</c> or <c>/PATH</c>. Returns null for any other text.</summary>
    public static RouteClaim? Find(string? text)
    {
        if (text?.Split('/', 2) is not [var host, .. var rest] || text.Length == 0 || host.Contains(':', StringComparison.Ordinal))
        {
            return null;
        }

        var claim = new RouteClaim(host.Length == 0 ? null : HostNames.Find(host), $"/{rest.FirstOrDefault()?.TrimEnd('/')}");
        return (host.Length == 0 || claim.Host is not null) && DeclarationCheck.FindPathError(claim.Path) is null ? claim : null;
    }

    /// <summary>Returns the requests of a route, for each of its hosts.</summary>
    public static IEnumerable<RouteClaim> Of(RouteDeclaration route) =>
        route.Hosts.Count == 0 ? [new(null, route.Path)] : route.Hosts.Select(host => new RouteClaim(host, route.Path));

    /// <summary>Returns whether this claim permits a route. A path alone permits no host, which may be another's.</summary>
    public bool Includes(RouteClaim inner) =>
        IncludesPathOf(inner) && (Host is null || inner.Host is null ? Host == inner.Host : HostNames.Includes(Host, inner.Host));

    public bool IncludesPathOf(RouteClaim inner) => Path == "/"
        || (inner.Path.StartsWith(Path, StringComparison.OrdinalIgnoreCase)
            && (inner.Path.Length == Path.Length || inner.Path[Path.Length] == '/'));

    /// <summary>Returns whether a request can match both.</summary>
    public bool Overlaps(RouteClaim other) => (IncludesPathOf(other) || other.IncludesPathOf(this))
        && (Host is null || other.Host is null || HostNames.Overlap(Host, other.Host));

    /// <summary>Returns the text that <see cref="Find"/> reads.</summary>
    public override string ToString() => Host is null ? Path : WithoutPort(Host) + Path.TrimEnd('/');

    private static string WithoutPort(string host) => host.Split(':')[0];
}
