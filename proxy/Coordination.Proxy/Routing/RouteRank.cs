namespace Coordination.Proxy;

/// <summary>
/// Computes the order in which routes are matched: by declared order, then the most specific host, the longest path, the most headers, and
/// methods. The rank is a number that depends on the route alone, so that other routes can be added and removed without changing it.
/// </summary>
internal static class RouteRank
{
    /// <summary>The maximum number of routes with the same path and rank.</summary>
    public const int TiesMax = 64;

    private const int HostKinds = 3;
    private const int PathLengths = DeclarationCheck.SegmentsMax + 1;
    private const int HeaderCounts = DeclarationCheck.HeadersMax + 1;

    /// <summary>
    /// Returns the rank; routes with a lower rank are matched first. Each rank is followed by <see cref="TiesMax"/> free numbers.
    /// </summary>
    public static int Of(RouteDeclaration route)
    {
        var rank = route.Order + DeclarationCheck.OrderMax;
        rank = (rank * HostKinds) + HostKind(route);
        rank = (rank * PathLengths) + (PathLengths - 1 - Segments(route.Path));
        rank = (rank * HeaderCounts) + (HeaderCounts - 1 - route.Headers.Count);
        rank = (rank * 2) + (route.Methods.Count > 0 ? 0 : 1);
        return rank * TiesMax;
    }

    /// <summary>Returns the parts of a rank that come before and after the host.</summary>
    public static (int Order, int Request) WithoutHost(int rank)
    {
        var (before, after) = Math.DivRem(rank / TiesMax, PathLengths * HeaderCounts * 2);
        return (before / HostKinds, after);
    }

    private static int HostKind(RouteDeclaration route) => route.Hosts.Count == 0 ? 2
        : route.Hosts.Any(host => host.StartsWith('*')) ? 1
        : 0;

    private static int Segments(string path) => path == "/" ? 0 : path.Count(character => character == '/');
}
