using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes;

/// <summary>
/// The JSON format of values in the store: plain JSON with camelCase names, which people and scripts can read and write.
/// </summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LockDelayMarker))]
[JsonSerializable(typeof(InstanceDocument))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, int>))]
[JsonSerializable(typeof(ConfigurationState))]
[JsonSerializable(typeof(DrainReport))]
[JsonSerializable(typeof(SiteReport))]
[JsonSerializable(typeof(QueueClockStart))]
[JsonSerializable(typeof(ReplicaDocument))]
internal sealed partial class RecipesJson : JsonSerializerContext
{
    /// <summary>Gets the reader for values that people and scripts may have written.</summary>
    public static DocumentReader Reader => field ??= new DocumentReader(Default);
}
