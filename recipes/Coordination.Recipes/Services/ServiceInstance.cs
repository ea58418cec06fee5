using System.ComponentModel;

namespace Coordination.Recipes;

/// <summary>One instance of a service. Immutable.</summary>
public sealed record ServiceInstance
{
    /// <summary>The note of an instance that a copy of the registry lists as critical because of its unconfirmed lease.</summary>
    internal const string UnconfirmedNote = "Restored from a backup; its lease has not been renewed since.";

    /// <summary>Gets the name of the service; not empty, and without a slash.</summary>
    public required string Service { get; init; }

    /// <summary>
    /// Gets the id of the instance, without a slash. A registration replaces the one with the same service and id, so replicas must not
    /// share one: set it only to something that differs between them, such as the name of a pod.
    /// </summary>
    /// <value>The default is a unique id: the machine's name, a random number of the process, and a counter.</value>
    public string Id { get; init; } = UniqueId.Next();

    /// <summary>Gets the host name or IP address by which callers reach the instance.</summary>
    public required string Address { get; init; }

    /// <summary>Gets the port of the instance; 0 if it has none.</summary>
    public int Port { get; init; }

    /// <summary>
    /// Gets further ports by name, such as <c>grpc</c> and <c>metrics</c>. A name has up to 62 letters, digits and hyphens, and its case
    /// does not matter. Callers that name no port, and earlier releases, use <see cref="Port"/>.
    /// </summary>
    /// <value>The default is empty.</value>
    public IReadOnlyDictionary<string, int> Ports { get; init; } = NamedPorts.None;

    /// <summary>Gets the tags that callers can filter by.</summary>
    /// <value>The default is empty.</value>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Gets further properties.</summary>
    /// <value>The default is empty.</value>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the zone, for clients that prefer instances nearby; null for none.</summary>
    public string? Zone { get; init; }

    /// <summary>Gets the share of the traffic in relation to other instances; 0 or greater.</summary>
    /// <value>The default is 100.</value>
    public int Weight { get; init; } = 100;

    /// <summary>Gets the version of the program; null if it has none.</summary>
    public string? Version { get; init; }

    /// <summary>Gets the health of the instance.</summary>
    /// <value>The default is <see cref="InstanceHealth.Passing"/>.</value>
    public InstanceHealth Health { get; init; }

    /// <summary>Gets the health of the instance, as release 0.1 named it.</summary>
    [Obsolete("Use Health.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public HealthStatus Status
    {
        get => (HealthStatus)Health;
        init => Health = (InstanceHealth)value;
    }

    /// <summary>Gets the reason for the health, or null.</summary>
    public string? Note { get; init; }

    /// <summary>Gets a value that indicates whether the instance is about to stop and should get no new requests.</summary>
    public bool IsDraining { get; init; }

    /// <summary>Gets the name of the election that chooses the leader of the service; null if the instance takes part in none.</summary>
    public string? Election { get; init; }

    /// <summary>
    /// Gets the fencing token of the leadership that the instance has announced; null if it does not lead. A leader that crashed keeps it
    /// until its registration expires, so the leader is the instance with the greatest token.
    /// </summary>
    public FencingToken? LeaderToken { get; init; }

    /// <summary>Gets the lease of the registration; <see cref="LeaseId.None"/> if it stays until it is deleted.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>Gets the revision of the last change; 0 if the instance was not read from the store.</summary>
    public long Revision { get; init; }

    /// <summary>Gets a value that indicates whether it has <see cref="UnconfirmedNote"/>, which a proxy's state file also keeps.</summary>
    internal bool IsUnconfirmed => Health == InstanceHealth.Critical && Note == UnconfirmedNote;

    /// <summary>Gets a random id that all registrations of one process share; null if it is unknown.</summary>
    internal string? Process { get; init; }

    /// <summary>Gets the weight that results from the service's traffic split; 0 if it gets no traffic, and null without a split.</summary>
    internal int? SplitWeight { get; init; }

    /// <summary>Gets a value that indicates whether the split leaves it only the queries that no other instance matches.</summary>
    internal bool IsSplitOut => SplitWeight == 0;

    /// <summary>Gets the weight among the instances that have the same <see cref="IsSplitOut"/>.</summary>
    internal int EffectiveWeight => SplitWeight is > 0 and var weight ? weight : Weight;
}
