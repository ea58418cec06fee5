using System.Text.Json.Serialization;

namespace Coordination.Consul;

/// <summary>The replies of this API, and the documents that it keeps in the store; see docs/reference/consul.md.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ReadOnlyMemory<byte>))]
[JsonSerializable(typeof(ConsulSection.Holder))]
[JsonSerializable(typeof(KvAttributes))]
[JsonSerializable(typeof(Session))]
[JsonSerializable(typeof(JsonNode))]
internal sealed partial class ConsulJson : JsonSerializerContext;
