using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>What the store keeps about a node besides its value, as JSON.</summary>
internal sealed record NodeAttributes
{
    [JsonPropertyName("dir")]
    public bool IsDirectory { get; init; }

    /// <summary>Gets the index of the node's creation; 0 for the revision of these attributes.</summary>
    [JsonPropertyName("created")]
    public long CreatedIndex { get; init; }

    /// <summary>Gets the index of the node's last change; 0 for the revision of these attributes.</summary>
    [JsonPropertyName("modified")]
    public long ModifiedIndex { get; init; }

    [JsonPropertyName("expires")]
    public DateTimeOffset? Expires { get; init; }

    /// <summary>Gets the time to live that the client gave the node, in seconds; null if the node does not expire.</summary>
    [JsonPropertyName("ttl")]
    public long? TimeToLive { get; init; }

    /// <summary>Gets the action that wrote the attributes; null if watchers are not notified of it.</summary>
    [JsonPropertyName("action")]
    public string? Action { get; init; }

    /// <summary>Reads stored attributes. Returns null if there are none, or if a client of the v3 API wrote something else there.</summary>
    public static NodeAttributes? Find(KeyValue? stored)
    {
        try
        {
            return stored is null ? null : JsonSerializer.Deserialize(stored.Value.Bytes.Span, NodeAttributesJson.Default.NodeAttributes);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public Value Encode() => JsonSerializer.SerializeToUtf8Bytes(this, NodeAttributesJson.Default.NodeAttributes);
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(NodeAttributes))]
internal sealed partial class NodeAttributesJson : JsonSerializerContext;
