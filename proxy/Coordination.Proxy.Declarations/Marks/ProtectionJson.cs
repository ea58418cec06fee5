using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The JSON format of protection marks, and of hashed rules. Defaults are left out, so a new field changes no hash.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(ProtectionMark))]
[JsonSerializable(typeof(AccessEntry))]
internal sealed partial class ProtectionJson : JsonSerializerContext;
