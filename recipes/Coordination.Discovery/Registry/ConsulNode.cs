namespace Coordination.Discovery;

/// <summary>
/// A machine in Consul's API and in DNS. Nodes are stored as instances: members in the service <c>consul</c>, and other nodes in
/// <c>consul-nodes</c>.
/// </summary>
internal sealed record ConsulNode(string Name, string Address, Dictionary<string, string>? Meta = null)
{
    public const string Servers = "consul";
    public const string Others = "consul-nodes";

    private const string NameKey = "node.name";
    private const string MetaPrefix = "node.meta.";

    /// <summary>Returns the node that an instance represents; null for an ordinary instance.</summary>
    public static ConsulNode? Find(ServiceInstance instance) =>
        instance.Service is Servers or Others && instance.Metadata.TryGetValue(NameKey, out var name)
            ? new(name, instance.Address, instance.Metadata.Where(static pair => pair.Key.StartsWith(MetaPrefix, StringComparison.Ordinal))
                .ToDictionary(static pair => pair.Key[MetaPrefix.Length..], static pair => pair.Value))
            : null;

    /// <summary>Returns the registry entry of this node. It disables the proxy route, which would expose Consul's API.</summary>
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
