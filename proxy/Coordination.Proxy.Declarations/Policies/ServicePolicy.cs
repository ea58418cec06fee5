namespace Coordination.Proxy;

/// <summary>The settings of a service; null where nothing is declared. Immutable.</summary>
internal sealed record ServicePolicy
{
    public static ServicePolicy Default { get; } = new();

    /// <summary>Gets a value that indicates whether the service has a default route. Routes of the document always apply.</summary>
    public bool? Expose { get; init; }

    /// <summary>Gets the protocol for its instances.</summary>
    public UpstreamProtocol? Http { get; init; }

    /// <summary>Gets the load-balancing algorithm.</summary>
    public BalancingAlgorithm? Balancing { get; init; }

    /// <summary>Gets the part of a request that is hashed.</summary>
    public HashKey? Hash { get; init; }

    /// <summary>Gets the name of the session cookie.</summary>
    public string? Sticky { get; init; }

    /// <summary>Gets how long a new instance gets fewer requests.</summary>
    public TimeSpan? SlowStart { get; init; }

    /// <summary>Gets the share of healthy instances, from 0 to 1, below which all instances get requests.</summary>
    public double? Panic { get; init; }

    /// <summary>Gets the traffic split.</summary>
    public IReadOnlyList<SplitShare>? Split { get; init; }

    /// <summary>Gets the version that a rollout has rolled back. Sessions do not stay with its instances.</summary>
    public string? RolledBack { get; init; }

    /// <summary>Gets the old version of a rollout that has not completed. Its metadata apply to the service.</summary>
    public string? OldVersion { get; init; }

    /// <summary>Gets the probe.</summary>
    public Probe? Probe { get; init; }

    /// <summary>Gets the time between probes.</summary>
    public TimeSpan? HealthInterval { get; init; }

    /// <summary>Gets the timeout of a probe.</summary>
    public TimeSpan? HealthTimeout { get; init; }

    /// <summary>Gets the number of consecutive failures that ejects an instance; 0 to never eject one.</summary>
    public int? EjectAfter { get; init; }

    /// <summary>Gets the maximum number of retries of a request.</summary>
    public int? Retries { get; init; }

    /// <summary>Gets how long one attempt may take until its response begins.</summary>
    public TimeSpan? TryTimeout { get; init; }

    /// <summary>Gets how long all attempts together may take until the response begins.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Gets how long a request may transfer no data.</summary>
    public TimeSpan? IdleTimeout { get; init; }

    /// <summary>Gets how long a read waits for a response before it is also sent to a second instance.</summary>
    public TimeSpan? Hedge { get; init; }

    /// <summary>Gets the settings of circuit breakers.</summary>
    public BreakerPolicy? Breaker { get; init; }

    /// <summary>Gets the limits of concurrent requests.</summary>
    public ConcurrencyPolicy? Concurrency { get; init; }

    /// <summary>Gets the rate limit.</summary>
    public RateRule? Rate { get; init; }

    /// <summary>Gets the mirroring.</summary>
    public MirrorRule? Mirror { get; init; }

    /// <summary>Gets the name that the certificates of its instances must match.</summary>
    public string? TlsName { get; init; }

    /// <summary>Gets the instances that get requests and connections, unless their route names others.</summary>
    public InstanceRole? Role { get; init; }

    /// <summary>Gets the instances that get GET and HEAD requests instead.</summary>
    public InstanceRole? Reads { get; init; }

    /// <summary>Gets the version of the PROXY header that begins TCP connections to instances, 1 or 2; 0 for none.</summary>
    public int? ProxyProtocol { get; init; }

    /// <summary>Gets how long a request or connection waits for a leader.</summary>
    public TimeSpan? LeaderWait { get; init; }

    /// <summary>Gets a value that indicates whether TCP connections for the leader are closed when another instance leads.</summary>
    public bool? CloseFormerLeader { get; init; }

    /// <summary>Gets a value that indicates whether TCP connections to an instance are closed when it becomes critical.</summary>
    public bool? CloseCritical { get; init; }

    /// <summary>Gets the port names of its routes with access rules, empty for the main port; null if it is not protected.</summary>
    public IReadOnlyList<string>? ProtectedPorts { get; init; }

    /// <summary>Gets the hash of the access rule that mirrored requests to a protected service must pass; null to accept none.</summary>
    public string? MirrorAccess { get; init; }

    /// <summary>Gets the local site and then the others that have the service; null if none has it. The planner sets it last.</summary>
    public IReadOnlyList<ServiceSite>? Sites { get; init; }

    /// <summary>Returns a copy in which the settings of another policy replace these.</summary>
    public ServicePolicy OverriddenBy(ServicePolicy other) => new()
    {
        Expose = other.Expose ?? Expose,
        Http = other.Http ?? Http,
        Balancing = other.Balancing ?? Balancing,
        Hash = other.Hash ?? Hash,
        Sticky = other.Sticky ?? Sticky,
        SlowStart = other.SlowStart ?? SlowStart,
        Panic = other.Panic ?? Panic,
        Split = other.Split ?? Split,
        RolledBack = other.RolledBack ?? RolledBack,
        OldVersion = other.OldVersion ?? OldVersion,
        Probe = other.Probe ?? Probe,
        HealthInterval = other.HealthInterval ?? HealthInterval,
        HealthTimeout = other.HealthTimeout ?? HealthTimeout,
        EjectAfter = other.EjectAfter ?? EjectAfter,
        Retries = other.Retries ?? Retries,
        TryTimeout = other.TryTimeout ?? TryTimeout,
        Timeout = other.Timeout ?? Timeout,
        IdleTimeout = other.IdleTimeout ?? IdleTimeout,
        Hedge = other.Hedge ?? Hedge,
        Breaker = other.Breaker ?? Breaker,
        Concurrency = Concurrency?.OverriddenBy(other.Concurrency) ?? other.Concurrency,
        Rate = other.Rate ?? Rate,
        Mirror = other.Mirror ?? Mirror,
        TlsName = other.TlsName ?? TlsName,
        Role = other.Role ?? Role,
        Reads = other.Reads ?? Reads,
        ProxyProtocol = other.ProxyProtocol ?? ProxyProtocol,
        LeaderWait = other.LeaderWait ?? LeaderWait,
        CloseFormerLeader = other.CloseFormerLeader ?? CloseFormerLeader,
        CloseCritical = other.CloseCritical ?? CloseCritical,
        ProtectedPorts = other.ProtectedPorts ?? ProtectedPorts,
        MirrorAccess = other.MirrorAccess ?? MirrorAccess,
    };

    /// <summary>Returns the policy with the split of a rollout, if there is one.</summary>
    public ServicePolicy With(RolloutSplit? rollout) => rollout is null ? this : this with
    {
        Split = rollout.GetShares(),
        RolledBack = rollout.Percent == 0 ? rollout.To : null,
        OldVersion = rollout.Percent < 100 ? rollout.From : null,
    };
}
