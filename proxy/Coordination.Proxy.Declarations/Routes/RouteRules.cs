namespace Coordination.Proxy;

/// <summary>The rate limit and mirroring of one route. Immutable.</summary>
internal sealed record RouteRules
{
    public static RouteRules Default { get; } = new();

    /// <summary>Gets the rate limit. It applies in addition to the service's limit.</summary>
    public RateRule? Rate { get; init; }

    /// <summary>Gets the mirroring. It replaces the service's mirroring.</summary>
    public MirrorRule? Mirror { get; init; }
}
