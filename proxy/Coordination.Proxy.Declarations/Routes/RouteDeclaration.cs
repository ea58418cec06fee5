namespace Coordination.Proxy;

/// <summary>A valid declared route. Immutable.</summary>
internal sealed record RouteDeclaration
{
    /// <summary>Gets the declared name.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// Gets a value that indicates whether it comes from the configuration document. Such routes take precedence over equally specific
    /// ones.
    /// </summary>
    public bool IsFromDocument { get; init; }

    /// <summary>
    /// Gets a value that indicates whether its service has no instances. Then any other route for the same requests takes precedence.
    /// </summary>
    public bool IsRemoved { get; init; }

    /// <summary>Gets the unique name in the proxy.</summary>
    public string Id => IsFromDocument ? $"document/{Name}" : Name;

    public required string Service { get; init; }

    /// <summary>Gets the registry of the declaring service; empty for the first registry and for the document.</summary>
    public string Registry { get; init; } = string.Empty;

    /// <summary>
    /// Gets a value that indicates whether <see cref="Path"/> is the name of the declaring service. Such a route takes precedence over
    /// other services.
    /// </summary>
    public bool HasOwnPath { get; init; }

    /// <summary>Gets the path prefix, in whole segments: <c>/</c>, or a path without a trailing slash.</summary>
    public required string Path { get; init; }

    /// <summary>Gets a value that indicates whether <see cref="Path"/> is removed before the request is forwarded.</summary>
    public bool IsStripped { get; init; }

    /// <summary>Gets the host names, optionally as <c>*.name</c>; empty for all hosts.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Gets the headers that a request must have, with their values.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the methods; empty for all methods.</summary>
    public IReadOnlyList<string> Methods { get; init; } = [];

    /// <summary>Gets the order. Routes with a lower order are matched first, however specific they are.</summary>
    public int Order { get; init; }

    /// <summary>Gets the route's own rate limit and mirroring.</summary>
    public RouteRules Rules { get; init; } = RouteRules.Default;

    /// <summary>Gets a value that indicates whether instances get the client's <c>Host</c> header instead of their own address.</summary>
    public bool KeepsHost { get; init; }

    /// <summary>Gets a value that indicates whether redirects and cookies are converted to the client's host and path.</summary>
    public bool RewritesResponses { get; init; }

    public HeaderChanges RequestHeaders { get; init; } = HeaderChanges.Nothing;

    public HeaderChanges ResponseHeaders { get; init; } = HeaderChanges.Nothing;

    public required string Source { get; init; }

    /// <summary>Gets the path as a route pattern of ASP.NET Core.</summary>
    public string Pattern => Path == "/" ? "/{**rest}" : $"{Path}/{{**rest}}";

    /// <summary>Gets the prefix that is removed before a request is forwarded; empty for none.</summary>
    public string RemovedPrefix => IsStripped && Path != "/" ? Path : string.Empty;

    /// <summary>Gets the prefix of all paths that instances receive by this route; empty if they can receive any path.</summary>
    public string InstancePath => IsStripped ? string.Empty : Path.TrimEnd('/');

    /// <summary>Gets a value that indicates whether access rules restrict who may use it.</summary>
    public bool IsRestricted => AccessCheck.IsRestricted(Rules.Access);

    public RouteDeclaration With(RouteProtection protection) => this with { Rules = Rules with { Protection = protection } };
}
