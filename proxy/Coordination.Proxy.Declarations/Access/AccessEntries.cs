namespace Coordination.Proxy;

/// <summary>The access rules of a route; see docs/reference/proxy-access.md. A request must pass all of them.</summary>
internal sealed record AccessEntry
{
    /// <summary>Gets the name of a rule in <c>accessRules</c>. <see cref="NamedRules"/> replaces the entry with that rule.</summary>
    public string? Rule { get; init; }

    /// <summary>Gets a value that indicates whether the route is open on purpose.</summary>
    public bool? Public { get; init; }

    /// <summary>Gets the allowed networks; null for all.</summary>
    public IReadOnlyList<string>? Networks { get; init; }

    /// <summary>Gets the denied networks. They take precedence over the allowed ones.</summary>
    public IReadOnlyList<string>? Deny { get; init; }

    public JwtEntry? Jwt { get; init; }

    public ForwardEntry? Forward { get; init; }
}

/// <summary>The requirements for a bearer token.</summary>
internal sealed record JwtEntry
{
    public string? Issuer { get; init; }

    /// <summary>Gets several issuers, instead of or in addition to <see cref="Issuer"/>.</summary>
    public IReadOnlyList<string>? Issuers { get; init; }

    /// <summary>Gets the claim that has the audience; null for <c>aud</c>.</summary>
    public string? AudienceClaim { get; init; }

    /// <summary>Gets the query parameter that can have the token of a WebSocket or a GET request; null for none.</summary>
    public string? Query { get; init; }

    /// <summary>Gets the audiences, of which a token must have one.</summary>
    public IReadOnlyList<string>? Audience { get; init; }

    /// <summary>Gets the URL of the issuer's key set; null to use OpenID Connect discovery.</summary>
    public string? Keys { get; init; }

    /// <summary>Gets the required claims, each with its accepted values.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Claims { get; init; }

    /// <summary>Gets the identity headers, each with the name of its claim.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    public IReadOnlyList<string> GetIssuers() => Issuer is null ? Issuers ?? [] : [Issuer, .. Issuers ?? []];
}

/// <summary>The authentication service that decides about each request: a registered service with a path, or a URL.</summary>
internal sealed record ForwardEntry
{
    public string? Service { get; init; }

    public string? Path { get; init; }

    public string? Url { get; init; }

    /// <summary>Gets the identity headers that are copied from its response to the request.</summary>
    public IReadOnlyList<string>? Headers { get; init; }

    /// <summary>Gets the names of the cookies that are copied from its response to the client.</summary>
    public IReadOnlyList<string>? Cookies { get; init; }

    public string? Timeout { get; init; }
}
