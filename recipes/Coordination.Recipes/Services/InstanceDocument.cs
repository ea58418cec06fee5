using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes;

/// <summary>
/// The value of an instance in the store: docs/reference/registry-layout.md. All fields except the address may be missing or null.
/// </summary>
internal sealed record InstanceDocument
{
    private const string Warning = "warning";
    private const string Critical = "critical";
    private const string Passing = "passing";

    public string? Address { get; init; }

    public int? Port { get; init; }

    public JsonElement? Ports { get; init; }

    public IReadOnlyList<string>? Tags { get; init; }

    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    public string? Zone { get; init; }

    public int? Weight { get; init; }

    public string? Version { get; init; }

    public string? Status { get; init; }

    public string? Note { get; init; }

    public bool? Draining { get; init; }

    public string? Election { get; init; }

    public long? LeaderToken { get; init; }

    public string? ProcessToken { get; init; }

    /// <summary>Unknown fields. They are kept when the instance is changed.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Others { get; set; }

    /// <summary>Returns the value of an instance.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="before">The value to replace, whose unknown fields are kept.</param>
    public static Value Write(ServiceInstance instance, Value before = default) =>
        Serialize(instance, before.Bytes.IsEmpty ? null : RecipesJson.Reader.Read<InstanceDocument>(before.Bytes));

    /// <summary>Returns the service and the id from a key; null for keys that belong to no instance.</summary>
    public static (string Service, string Id)? FindName(Key prefix, Key key) =>
        Encoding.UTF8.GetString(key.Bytes.Span[prefix.Bytes.Length..]).Split('/') is [{ Length: > 0 } service, { Length: > 0 } id]
            ? (service, id)
            : null;

    /// <summary>Reads the instance of a key.</summary>
    /// <exception cref="JsonException">The value cannot be read. The message has the reason, and what to write.</exception>
    public static ServiceInstance Read(string service, string id, KeyValue key) => Read(service, id, key, out _);

    /// <summary>Reads the instance of a key, and returns why some of its named ports are left out.</summary>
    /// <exception cref="JsonException">The value cannot be read. The message has the reason, and what to write.</exception>
    public static ServiceInstance Read(string service, string id, KeyValue key, out string? portsError)
    {
        var document = RecipesJson.Reader.Read<InstanceDocument>(key.Value.Bytes);
        var ports = NamedPorts.Read(document.Ports, out portsError);
        return document.Address?.Trim() is { Length: > 0 } address
            ? document.ToInstance(service, id, address, key) with { Ports = ports }
            : throw new JsonException("it has no address; write the host, such as \"address\": \"10.0.0.9\".");
    }

    /// <summary>Returns the name of a health, which is the same in the store, the lists and Consul's API.</summary>
    public static string TextOf(InstanceHealth health) => health switch
    {
        InstanceHealth.Passing => Passing,
        InstanceHealth.Warning => Warning,
        _ => Critical,
    };

    private static Value Serialize(ServiceInstance instance, InstanceDocument? before) => JsonSerializer.SerializeToUtf8Bytes(
        new InstanceDocument
        {
            Others = before?.Others,
            Address = instance.Address,
            Port = instance.Port,
            Ports = NamedPorts.Write(instance.Ports, before?.Ports),
            Tags = instance.Tags.Count == 0 ? null : instance.Tags,
            Metadata = instance.Metadata.Count == 0 ? null : new Dictionary<string, string>(instance.Metadata),
            Zone = instance.Zone,
            Weight = instance.Weight,
            Version = instance.Version,
            Status = TextOf(instance.Health),
            Note = instance.Note,
            Draining = instance.IsDraining ? true : null,
            Election = instance.Election,
            LeaderToken = instance.LeaderToken?.Value,
            ProcessToken = instance.Process,
        },
        RecipesJson.Default.InstanceDocument);

    private ServiceInstance ToInstance(string service, string id, string address, KeyValue key) => new()
    {
        Service = service,
        Id = id,
        Address = address,
        Port = Port ?? 0,
        Tags = [.. (Tags ?? []).Where(tag => tag is not null)],
        Metadata = Metadata?.Where(pair => pair.Value is not null).ToDictionary() ?? [],
        Zone = Zone,
        Weight = Weight ?? 100,
        Version = Version,
        Health = Status?.Trim().ToLowerInvariant() switch
        {
            null or Passing => InstanceHealth.Passing,
            Warning => InstanceHealth.Warning,

            // Instances with an unknown status get no requests.
            _ => InstanceHealth.Critical,
        },
        Note = Note,
        IsDraining = Draining ?? false,
        Election = Election is "" ? null : Election,
        LeaderToken = LeaderToken > 0 ? new FencingToken(LeaderToken.Value) : null,
        Process = ProcessToken,
        Lease = key.Lease,
        Revision = key.ModRevision,
    };
}
