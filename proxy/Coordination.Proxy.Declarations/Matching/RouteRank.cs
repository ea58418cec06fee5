using System.Globalization;

namespace Coordination.Proxy;

/// <summary>
/// Computes the order in which routes are matched: by declared order, then the most specific host, the longest path, the most headers, and
/// methods. The rank is a number that depends on the route alone, so that other routes can be added and removed without changing it.
/// </summary>
internal static class RouteRank
{
    /// <summary>The maximum number of routes with the same path and rank.</summary>
    public const int TiesMax = 64;

    /// <summary>More than the length of any wildcard.</summary>
    private const int ExactHost = 1_000;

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

    /// <summary>Returns how specifically the hosts of a route match a request's: 0 without hosts, and -1 if none matches.</summary>
    public static int SpecificityOf(IReadOnlyList<string>? hosts, string name, int port)
    {
        var best = hosts is { Count: > 0 } ? -1 : 0;
        for (var i = 0; i < hosts?.Count; i++)
        {
            // Of equal names, the one with a port is more specific.
            var (host, colon) = (hosts[i], hosts[i].IndexOf(':', StringComparison.Ordinal));
            if (HostNames.Matches(host, name) && (colon < 0 || IsPort(host.AsSpan(colon + 1), port)))
            {
                best = Math.Max(best, (2 * (!host.StartsWith('*') ? ExactHost : colon < 0 ? host.Length : colon)) + (colon < 0 ? 1 : 2));
            }
        }

        return best;
    }

    /// <summary>Returns the rank that applies if a route of a protected service matches: it has the specificity of the host.</summary>
    public static (int Order, int Host, int Request, bool IsOpen) WithHost(int rank, int specificity, RouteRules rules)
    {
        var (before, after) = Math.DivRem(rank / TiesMax, PathLengths * HeaderCounts * 2);
        return (before / HostKinds, -specificity, after, !AccessCheck.IsRestricted(rules.Access));
    }

    /// <summary>Returns the rank that applies among unprotected routes: exact hosts come first, and all wildcards are equal.</summary>
    public static (int Order, int Host, int Rank) WithHostKind(int rank, int specificity)
    {
        var order = rank / (HostKinds * PathLengths * HeaderCounts * 2 * TiesMax);
        return (order, IsExact(specificity) ? -specificity : -Math.Min(specificity, 1), rank);
    }

    /// <summary>Returns whether a specificity is that of a host without a wildcard.</summary>
    public static bool IsExact(int specificity) => specificity > 2 * ExactHost;

    /// <summary>Only the routes that an application adds to YARP can have the port <c>*</c>.</summary>
    private static bool IsPort(ReadOnlySpan<char> declared, int port) =>
        declared is "*" || (int.TryParse(declared, CultureInfo.InvariantCulture, out var number) && number == port);

    private static int HostKind(RouteDeclaration route) => route.Hosts.Count == 0 ? 2
        : route.Hosts.Any(host => host.StartsWith('*')) ? 1
        : 0;

    private static int Segments(string path) => path == "/" ? 0 : path.Count(character => character == '/');
}
