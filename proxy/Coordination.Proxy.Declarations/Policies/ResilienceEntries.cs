namespace Coordination.Proxy;

/// <summary>The declared settings of a circuit breaker.</summary>
internal sealed record BreakerEntry
{
    public string? Failures { get; init; }

    public string? Window { get; init; }

    public int? Requests { get; init; }

    public string? Time { get; init; }
}

/// <summary>The declared limits of concurrent requests.</summary>
internal sealed record ConcurrencyEntry
{
    public int? Service { get; init; }

    public int? Instance { get; init; }

    public int? Queue { get; init; }

    public string? QueueTime { get; init; }
}

/// <summary>The declared rate limit.</summary>
internal sealed record RateEntry
{
    public string? Limit { get; init; }

    public int? Burst { get; init; }

    public string? By { get; init; }
}

/// <summary>The declared mirroring.</summary>
internal sealed record MirrorEntry
{
    public string? Service { get; init; }

    public string? Version { get; init; }

    public string? Share { get; init; }

    public int? BodyMax { get; init; }
}
