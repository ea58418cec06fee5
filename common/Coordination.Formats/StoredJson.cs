using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Coordination.Formats;

/// <summary>Reads and writes the descriptions of processes and their work without reflection.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(HolderDocument))]
[JsonSerializable(typeof(HandoverDocument))]
[JsonSerializable(typeof(JobRunDocument))]
[JsonSerializable(typeof(ProxyReport))]
[JsonSerializable(typeof(ExpectedService))]
internal sealed partial class StoredJson : JsonSerializerContext
{
    /// <summary>Reads a value. Returns null if it has another format, because a person or another client wrote it.</summary>
    public static T? Find<T>(ReadOnlySpan<byte> value, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return value.IsEmpty ? null : JsonSerializer.Deserialize(value, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
