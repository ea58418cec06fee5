using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Api.V2;

/// <summary>A role, and a request to change one.</summary>
internal sealed record V2Role
{
    [JsonPropertyName("role")]
    public string Name { get; init; } = string.Empty;

    [JsonPropertyName("permissions")]
    public V2Permissions? Permissions { get; init; }

    [JsonPropertyName("grant")]
    public V2Permissions? Grant { get; init; }

    [JsonPropertyName("revoke")]
    public V2Permissions? Revoke { get; init; }
}

/// <summary>The permissions of a role.</summary>
/// <param name="Keys">Those for <c>/v2/keys</c>.</param>
internal sealed record V2Permissions([property: JsonPropertyName("kv")] V2Patterns Keys);

/// <summary>The patterns of paths that can be read and written.</summary>
internal sealed record V2Patterns(
    [property: JsonPropertyName("read")] IReadOnlyList<string>? Read, [property: JsonPropertyName("write")] IReadOnlyList<string>? Write);

/// <summary>A request to create or change a user.</summary>
internal sealed record V2User
{
    [JsonPropertyName("user")]
    public string Name { get; init; } = string.Empty;

    [JsonPropertyName("password")]
    public string? Password { get; init; }

    [JsonPropertyName("roles")]
    public IReadOnlyList<string>? Roles { get; init; }

    [JsonPropertyName("grant")]
    public IReadOnlyList<string>? Grant { get; init; }

    [JsonPropertyName("revoke")]
    public IReadOnlyList<string>? Revoke { get; init; }
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(V2Role))]
[JsonSerializable(typeof(V2User))]
internal sealed partial class V2AccessJson : JsonSerializerContext;
