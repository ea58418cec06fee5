namespace Coordination.Proxy;

/// <summary>The restrictions of a route that follow from all routes of its protected service.</summary>
/// <param name="IsClosed">Whether the route refuses all requests, because of an error in the document.</param>
/// <param name="IdentityHeaders">The identity headers of all routes of the service. They are removed from clients' requests.</param>
/// <param name="ReservedPaths">The path prefixes that this route must not serve, because they have other access rules.</param>
internal sealed record RouteProtection(bool IsClosed, IReadOnlyList<string> IdentityHeaders, IReadOnlyList<string> ReservedPaths)
{
    public static RouteProtection Closed { get; } = new(IsClosed: true, [], []);

    /// <summary>Gets the hash of the route's access rule.</summary>
    public string? Rule { get; init; }

    /// <summary>Gets the route's path if its letter case must match, because other spellings belong to a shorter protected path.</summary>
    public string? ExactPrefix { get; init; }

    /// <summary>Gets the names of the ports whose rules this route would bypass if its own port had the same number.</summary>
    public IReadOnlyList<string> ReservedPorts { get; init; } = [];

    /// <summary>Gets a value that indicates whether access to the service depends on the method.</summary>
    public bool HasMethodRules { get; init; }
}
