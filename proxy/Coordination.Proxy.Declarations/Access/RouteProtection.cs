namespace Coordination.Proxy;

/// <summary>The restrictions of a route that follow from all routes of its protected service.</summary>
/// <param name="IsClosed">Whether the route refuses all requests, because of an error in the document.</param>
/// <param name="IdentityHeaders">The identity headers of all routes of the service. They are removed from clients' requests.</param>
/// <param name="ReservedPaths">The path prefixes that this route must not serve, because they have other access rules.</param>
internal sealed record RouteProtection(bool IsClosed, IReadOnlyList<string> IdentityHeaders, IReadOnlyList<string> ReservedPaths);
