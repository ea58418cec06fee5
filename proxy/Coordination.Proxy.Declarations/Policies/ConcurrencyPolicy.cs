namespace Coordination.Proxy;

/// <summary>Limits of pending requests from this proxy; null for no limit.</summary>
internal sealed record ConcurrencyPolicy
{
    public static readonly TimeSpan QueueTimeDefault = TimeSpan.FromSeconds(1);

    /// <summary>Gets the limit for all instances of the service together.</summary>
    public int? Service { get; init; }

    /// <summary>Gets the limit for each instance.</summary>
    public int? Instance { get; init; }

    /// <summary>Gets the length of the queue for requests above the service's limit.</summary>
    public int? Queue { get; init; }

    /// <summary>Gets the maximum waiting time in the queue.</summary>
    public TimeSpan? QueueTime { get; init; }

    /// <summary>Returns a copy in which the settings of another policy replace these.</summary>
    public ConcurrencyPolicy OverriddenBy(ConcurrencyPolicy? other) => other is null ? this : new()
    {
        Service = other.Service ?? Service,
        Instance = other.Instance ?? Instance,
        Queue = other.Queue ?? Queue,
        QueueTime = other.QueueTime ?? QueueTime,
    };
}
