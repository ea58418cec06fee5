namespace Coordination.Proxy;

/// <summary>The rate limit, mirroring and instances of one route. Immutable.</summary>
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
}
