namespace Coordination.Recipes;

/// <summary>An instance in the state file.</summary>
internal sealed record StoredInstance
{
    public required string Service { get; init; }

    public required string Id { get; init; }

    public required string Address { get; init; }

    public int Port { get; init; }

    public Dictionary<string, int>? Ports { get; init; }

    public IReadOnlyList<string> Tags { get; init; } = [];

    public Dictionary<string, string> Metadata { get; init; } = [];

    public string? Zone { get; init; }

    public int Weight { get; init; }

    public string? Version { get; init; }

    public InstanceHealth Status { get; init; }

    public string? Note { get; init; }

    public bool IsDraining { get; init; }

    public string? Election { get; init; }

    public long? LeaderToken { get; init; }

    public static StoredInstance Of(ServiceInstance instance) => new()
    {
        Service = instance.Service,
        Id = instance.Id,
        Address = instance.Address,
        Port = instance.Port,
        Ports = instance.Ports.Count == 0 ? null : new Dictionary<string, int>(instance.Ports),
        Tags = instance.Tags,
        Metadata = new Dictionary<string, string>(instance.Metadata, StringComparer.Ordinal),
        Zone = instance.Zone,
        Weight = instance.Weight,
        Version = instance.Version,
        Status = instance.Health,
        Note = instance.Note,
        IsDraining = instance.IsDraining,
        Election = instance.Election,
        LeaderToken = instance.LeaderToken?.Value,
    };

    public ServiceInstance ToInstance() => new()
    {
        Service = Service,
        Id = Id,
        Address = Address,
        Port = Port,
        Ports = Ports ?? NamedPorts.None,
        Tags = Tags,
        Metadata = Metadata,
        Zone = Zone,
        Weight = Weight,
        Version = Version,
        Health = Status,
        Note = Note,
        IsDraining = IsDraining,
        Election = Election,
        LeaderToken = LeaderToken is { } token ? new FencingToken(token) : null,
    };
}
