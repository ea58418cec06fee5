using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Formats;

/// <summary>Reads and writes the documents of rollouts without reflection.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Rollout))]
[JsonSerializable(typeof(StepCounts))]
internal sealed partial class RolloutJson : JsonSerializerContext;
