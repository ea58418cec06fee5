using System.Security.Cryptography;
using System.Text;

namespace Coordination.Consul;

/// <summary>Writes instances in the forms of Consul's responses. Lists and objects are empty instead of null.</summary>
internal sealed class CatalogJson(string datacenter)
{
    private const string NotChecked = "No result yet. Members run checks only in the networks of --check-networks.";

    /// <summary>Returns a UUID that depends only on a name.</summary>
    public static string NodeIdOf(string name) => new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16)).ToString();

    /// <summary>Returns a check of a node.</summary>
    public static JsonObject Check(string node, Check check) => new()
    {
        ["Node"] = node,
        ["CheckID"] = check.Id,
        ["Name"] = check.Name,
        ["Status"] = InstanceDocument.TextOf(check.Status),
        ["Notes"] = check.Notes ?? "",
        ["Output"] = check.Output ?? (check.Probe is null ? "" : NotChecked),
        ["ServiceID"] = "",
        ["ServiceName"] = "",
        ["ServiceTags"] = new JsonArray(),
        ["Type"] = (check.Probe ?? check.LocalProbe)?.GetValueOrDefault(CheckDefinition.Key) is { } kind ? kind.Split(':')[0].TrimEnd('s')
            : check.TtlSeconds > 0 ? "ttl"
            : check.Id.Split(':')[0].EndsWith("_maintenance", StringComparison.Ordinal) ? "maintenance"
            : "",
        ["Definition"] = new JsonObject(),
    };

    public static JsonObject Check(Registration registration, Check check)
    {
        var json = WithIndexes(registration, Check(registration.Node.Name, check));
        if (check.Id != Consul.Check.NodeMaintenanceId)
        {
            (json["ServiceID"], json["ServiceName"]) = (registration.Id, registration.Instance.Service);
            json["ServiceTags"] = Json.Texts(registration.Instance.Tags);
        }

        return json;
    }

    public static IEnumerable<JsonObject> Checks(Registration registration) =>
        registration.Checks.Select(check => Check(registration, check));

    /// <summary>Returns the checks of several instances, and the maintenance of each node once.</summary>
    public static IEnumerable<JsonObject> Checks(IEnumerable<Registration> all, InstanceHealth? status = null)
    {
        HashSet<string> nodes = [];
        return from one in all
               from check in one.Checks
               where (status is null || check.Status == status) && (check.Id != Consul.Check.NodeMaintenanceId || nodes.Add(one.Node.Name))
               select Check(one, check);
    }

    /// <summary>Returns the node of an instance, for lists of nodes.</summary>
    public JsonObject Node(Registration registration) => WithIndexes(registration, Node(registration.Node));

    public JsonObject Node(ConsulNode node) => Node(node, NodeIdOf(node.Name), "Meta");

    public JsonObject Service(Registration registration) => WithIndexes(registration, new JsonObject
    {
        ["ID"] = registration.Id,
        ["Service"] = registration.Instance.Service,
        ["Kind"] = "",
        ["Tags"] = Json.Texts(registration.Instance.Tags),
        ["Address"] = registration.Instance.Address,
        ["Port"] = registration.Instance.Port,
        ["Meta"] = Meta(registration),
        ["TaggedAddresses"] = TaggedAddresses(registration),
        ["Weights"] = Weights(registration),
        ["EnableTagOverride"] = registration.Section?.EnableTagOverride ?? false,
        ["Datacenter"] = datacenter,
    });

    /// <summary>Returns an entry of <c>health/service</c>.</summary>
    public JsonObject HealthEntry(Registration registration) => new()
    {
        ["Node"] = InstanceNode(registration, "Meta"),
        ["Service"] = Service(registration),
        ["Checks"] = Json.List(Checks(registration)),
    };

    /// <summary>Returns an entry of <c>catalog/service</c>.</summary>
    public JsonObject FlatEntry(Registration registration)
    {
        var entry = InstanceNode(registration, "NodeMeta");
        entry["ServiceID"] = registration.Id;
        entry["ServiceName"] = registration.Instance.Service;
        entry["ServiceKind"] = "";
        entry["ServiceTags"] = Json.Texts(registration.Instance.Tags);
        entry["ServiceAddress"] = registration.Instance.Address;
        entry["ServicePort"] = registration.Instance.Port;
        entry["ServiceMeta"] = Meta(registration);
        entry["ServiceWeights"] = Weights(registration);
        entry["ServiceEnableTagOverride"] = registration.Section?.EnableTagOverride ?? false;
        entry["ServiceTaggedAddresses"] = TaggedAddresses(registration);
        return entry;
    }

    /// <summary>
    /// Returns an object with values by their ids. Several services and machines can have one id; the later ones get
    /// <c>NAME/ID</c>, or <c>NAME/ID@MACHINE</c>.
    /// </summary>
    public static JsonObject ById(IEnumerable<(Registration Registration, string Id, JsonObject Value)> values)
    {
        var map = new JsonObject();
        var sorted = Json.ReserveLarge(values, static item => item.Value)
            .OrderBy(static item => item.Registration.Machine is not null ? 0 : item.Registration.Section is null ? 2 : 1);
        foreach (var (registration, id, value) in sorted)
        {
            var suffix = registration.Machine is { } machine ? $"@{machine}" : "";
            map.TryAdd(map.ContainsKey(id) ? $"{registration.Instance.Service}/{id}{suffix}" : id, value);
        }

        return map;
    }

    /// <summary>
    /// Returns the node of an instance. Traefik needs a unique pair of node id and service id, so an instance without an agent gets a
    /// unique node id.
    /// </summary>
    private JsonObject InstanceNode(Registration registration, string metaField)
    {
        var name = (registration.OwnNode ?? registration.Section?.Agent)?.Name ?? registration.Stored.Key.ToString();
        return WithIndexes(registration, Node(registration.Node, NodeIdOf(name), metaField));
    }

    private JsonObject Node(ConsulNode node, string id, string metaField) => new()
    {
        ["ID"] = id,
        ["Node"] = node.Name,
        ["Address"] = node.Address,
        ["Datacenter"] = datacenter,
        ["TaggedAddresses"] = new JsonObject { ["lan"] = node.Address, ["wan"] = node.Address },
        [metaField] = Json.Map(node.Meta ?? []),
    };

    private static JsonObject Meta(Registration registration)
    {
        var instance = registration.Instance;
        var meta = Json.Map(instance.Metadata.Where(pair => registration.OwnNode is null && !CheckDefinition.IsKey(pair.Key)));
        (string Name, string? Value)[] others =
            [(CheckDefinition.Key, registration.Section?.CheckMeta), ("zone", instance.Zone), ("version", instance.Version)];
        foreach (var (name, value) in others.Where(static other => other.Value is not null))
        {
            meta.TryAdd(name, value);
        }

        return meta;
    }

    private static JsonObject TaggedAddresses(Registration registration) => Json.Map(
        (registration.Section?.TaggedAddresses ?? []).Select(
            static pair => (pair.Key, (JsonNode)new JsonObject { ["Address"] = pair.Value.Address, ["Port"] = pair.Value.Port })));

    private static JsonObject Weights(Registration registration) => new()
    {
        ["Passing"] = registration.Weight / registration.WeightUnit,
        ["Warning"] = registration.Section?.WarningWeight ?? 1,
    };

    private static JsonObject WithIndexes(Registration registration, JsonObject json)
    {
        json["CreateIndex"] = registration.Stored.CreateRevision;
        json["ModifyIndex"] = registration.Stored.ModRevision;
        return json;
    }
}
