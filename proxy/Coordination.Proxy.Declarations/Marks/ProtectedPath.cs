namespace Coordination.Proxy;

/// <summary>A part of a service that a configuration document protects; see docs/reference/registry-layout.md.</summary>
/// <param name="Service">The service.</param>
/// <param name="Port">The named port; empty for the main one.</param>
/// <param name="Path">The prefix of the paths that instances receive; empty for all paths.</param>
/// <param name="Hash">Identifies the routes and rules of the service; null if they are invalid.</param>
/// <param name="Headers">The identity headers of the service, separated by commas; null for none.</param>
/// <param name="Revision">The revision of the document. Only a later change can end the protection.</param>
/// <param name="Last">The number that the document's newest version must have reached by then.</param>
/// <param name="Pending">Whether it comes from a rejected version.</param>
internal sealed record ProtectedPath(
    string Service, string Port, string Path, string? Hash = null, string? Headers = null, long Revision = 0, long Last = 0,
    bool Pending = false)
{
    /// <summary>Gets a value that indicates whether the document has a public route for it too, as for another host or method.</summary>
    public bool Shared { get; init; }

    /// <summary>Gets a value that indicates whether its rule only denies some addresses.</summary>
    public bool DenyOnly { get; init; }

    /// <summary>Gets the prefix that its route removes; null for none.</summary>
    public string? Removed { get; init; }

    /// <summary>Gets the name of the route in a rejected version; null if it is accepted or has no name.</summary>
    public string? Route { get; init; }

    /// <summary>Gets a value that indicates whether it is from a valid version that may have been in force before a rejected one.</summary>
    public bool Uncertain { get; init; }

    /// <summary>Gets a value that indicates whether the store has lost its version. The next one must then also be in force.</summary>
    public bool Lost { get; init; }

    /// <summary>Gets the revision of a document at the old place that this path's document has replaced; 0 for none.</summary>
    public long Replaced { get; init; }

    /// <summary>Gets a value that indicates whether a later version has dropped its rule without declaring the path public.</summary>
    public bool Omitted { get; init; }

    /// <summary>Gets a value that indicates whether it is omitted, and requests are refused only for that reason.</summary>
    public bool Refused { get; init; }

    /// <summary>Returns the message for the omitted paths of one service.</summary>
    public static string DescribeOmitted(IEnumerable<ProtectedPath> paths) =>
        $"the document no longer has a rule for {string.Join(" and ", paths.Select(Describe).Distinct())}, so such requests are refused, "
        + "except on a public route for exactly that path. "
        + "Check the route's \"service\", \"path\" and \"access\". To open the path, give it a route on its port with \"strip\": false and "
        + "\"access\": { \"public\": true }. If the earlier rule was a mistake, reset the mark: docs/reference/proxy-access.md.";

    /// <summary>Returns the path as messages show it.</summary>
    public static string Describe(ProtectedPath path) => path.Port.Length == 0 ? $"{path.Path}/" : $"{path.Path}/ of the port {path.Port}";
}
