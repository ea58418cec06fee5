using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>
/// The services and routes of an application. Its key is below the registry's prefix, so every proxy that can read the instances receives
/// it with them. Earlier releases ignore it, because it has no further slash.
/// </summary>
/// <param name="Services">The names of its services in their registry.</param>
/// <param name="Routes">The <see cref="RouteClaim"/>s that these may declare.</param>
internal sealed record RouteOwner(IReadOnlyList<string> Services, IReadOnlyList<string> Routes)
{
    /// <summary>Gets the number of routes that its services may have together; null for any number.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MaxRoutes { get; init; }

    public static string KeyOf(string registryPrefix, string application) => $"{registryPrefix}.app-{application}";

    /// <summary>Reads a value. Returns null if it is unreadable.</summary>
    public static RouteOwner? Find(Value value)
    {
        try
        {
            var owner = JsonSerializer.Deserialize(value.Bytes.Span, OwnerJson.Default.RouteOwner);
            return owner is { Services: not null, Routes: not null } && owner.Services.All(static name => name is not null) ? owner : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string Write() => JsonSerializer.Serialize(this, OwnerJson.Default.RouteOwner);
}

/// <summary>An application that a proxy knows.</summary>
/// <param name="Registry">The name of its registry; empty for the first one.</param>
/// <param name="Application">Its name.</param>
/// <param name="Owned">What it owns.</param>
/// <param name="Revision">The revision of its key.</param>
internal sealed record KnownOwner(string Registry, string Application, RouteOwner Owned, long Revision)
{
    /// <summary>Returns the names that its services can have in a proxy. Those of another site also have no suffix.</summary>
    public IEnumerable<string> GetServiceNames() =>
        Owned.Services.Union(Owned.Services.Select(name => RegistryState.Qualify(name, Registry)));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RouteOwner))]
internal sealed partial class OwnerJson : JsonSerializerContext;
