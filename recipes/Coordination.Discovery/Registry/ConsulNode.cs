namespace Coordination.Discovery;

/// <summary>
/// A machine in Consul's API and in DNS. Nodes are instances in the registry, so that each reader of the registry knows them: members
/// those of the service <c>consul</c>, and all others those of <c>consul-nodes</c>.
/// </summary>
internal sealed record ConsulNode(string Name, string Address, Dictionary<string, string>? Meta = null)
{
    public const string Servers = "consul";
    public const string Others = "consul-nodes";

    private const string NameKey = "node.name";
    private const string MetaPrefix = "node.meta.";

    /// <summary>Returns the node that an instance stands for; null for all other instances.</summary>
    public static ConsulNode? Find(ServiceInstance instance) =>
        instance.Service is Servers or Others && instance.Metadata.TryGetValue(NameKey, out var name)
            ? new(name, instance.Address, instance.Metadata.Where(static pair => pair.Key.StartsWith(MetaPrefix, StringComparison.Ordinal))
                .ToDictionary(static pair => pair.Key[MetaPrefix.Length..], static pair => pair.Value))
            : null;

    /// <summary>Returns the instance of this node. Proxies give it no route, which would offer Consul's API to their clients.</summary>
    public ServiceInstance ToInstance(string service, string id) => new()
    {
        Service = service,
        Id = id,
        Address = Address,
        Metadata = new Dictionary<string, string>(
            (Meta ?? []).Select(static pair => KeyValuePair.Create(MetaPrefix + pair.Key, pair.Value)))
        {
            [NameKey] = Name,
            ["proxy.expose"] = "false",
        },
    };

    public bool IsNamed(string? name) => Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    public bool IsSame(ConsulNode? other) =>
        Name == other?.Name && Address == other.Address && (Meta ?? []).ToHashSet().SetEquals(other.Meta ?? []);
}
