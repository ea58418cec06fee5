namespace Coordination.Proxy;

/// <summary>The declared settings of a service: a member of <c>services</c> in the document, or the metadata of an instance.</summary>
internal sealed record ServiceEntry
{
    public bool? Expose { get; init; }

    public string? Http { get; init; }

    public string? Balancing { get; init; }

    public string? Hash { get; init; }

    public string? Sticky { get; init; }

    public string? SlowStart { get; init; }

    public string? Panic { get; init; }

    public IReadOnlyList<SplitEntry>? Split { get; init; }

    public HealthEntry? Health { get; init; }

    public int? EjectAfter { get; init; }

    public int? Retries { get; init; }

    public string? TryTimeout { get; init; }

    public string? Timeout { get; init; }

    public string? IdleTimeout { get; init; }

    public string? Hedge { get; init; }

    public BreakerEntry? Breaker { get; init; }

    public ConcurrencyEntry? Concurrency { get; init; }

    public RateEntry? Rate { get; init; }

    public MirrorEntry? Mirror { get; init; }

    public string? TlsName { get; init; }

    public string? ProxyProtocol { get; init; }

    public string? Role { get; init; }

    public string? Reads { get; init; }

    public string? LeaderWait { get; init; }

    public bool? CloseFormerLeader { get; init; }

    public bool? CloseCritical { get; init; }
}

/// <summary>A declared share of a traffic split.</summary>
internal sealed record SplitEntry
{
    public string? Version { get; init; }

    public string? Tag { get; init; }

    public int? Weight { get; init; }
}

/// <summary>The declared probe of a service.</summary>
internal sealed record HealthEntry
{
    public string? Path { get; init; }

    public bool? Tcp { get; init; }

    public string? Grpc { get; init; }

    public string? Interval { get; init; }

    public string? Timeout { get; init; }
}
