namespace Coordination.Proxy;

/// <summary>The settings of one route that the proxy applies to each request. Immutable.</summary>
internal sealed record RouteRules
{
    public static RouteRules Default { get; } = new();

    /// <summary>Gets the rate limit. It applies in addition to the service's limit.</summary>
    public RateRule? Rate { get; init; }

    /// <summary>Gets the mirroring. It replaces the service's mirroring.</summary>
    public MirrorRule? Mirror { get; init; }

    /// <summary>Gets the instances that get its requests. It replaces the service's role, also for reads.</summary>
    public InstanceRole? Role { get; init; }

    /// <summary>Gets the named port of the instances; null for the main one.</summary>
    public string? Port { get; init; }

    /// <summary>Gets the access rules.</summary>
    public AccessEntry? Access { get; init; }

    /// <summary>Gets the restrictions for a route of a protected service; null for other services.</summary>
    public RouteProtection? Protection { get; init; }

    /// <summary>Gets the fixed redirect. A route with a redirect has no instances.</summary>
    public RedirectEntry? Redirect { get; init; }

    /// <summary>Gets the path that is redirected to the same path with a final slash; null for none.</summary>
    public string? SlashPath { get; init; }

    public CorsEntry? Cors { get; init; }

    /// <summary>Gets a value that indicates whether responses are compressed.</summary>
    public bool? Compress { get; init; }

    public CookieEntry? Cookies { get; init; }

    /// <summary>Gets the maximum size of a request body in bytes; null for no limit.</summary>
    public long? BodyMax { get; init; }
}
