namespace Coordination.Proxy;

/// <summary>The CORS policy of a route.</summary>
internal sealed record CorsEntry
{
    /// <summary>Gets the allowed origins, such as <c>https://app.example.org</c>, <c>https://*.example.org</c> or <c>*</c>.</summary>
    public IReadOnlyList<string>? Origins { get; init; }

    /// <summary>Gets the allowed methods; null for all.</summary>
    public IReadOnlyList<string>? Methods { get; init; }

    /// <summary>Gets the allowed request headers; null for all.</summary>
    public IReadOnlyList<string>? Headers { get; init; }

    /// <summary>Gets the response headers that scripts may read.</summary>
    public IReadOnlyList<string>? ExposeHeaders { get; init; }

    public bool? Credentials { get; init; }

    /// <summary>Gets how long browsers may cache the response to a preflight request.</summary>
    public string? MaxAge { get; init; }
}

/// <summary>The attributes that are added to the cookies of a route.</summary>
internal sealed record CookieEntry
{
    public bool? Secure { get; init; }

    public string? SameSite { get; init; }
}
