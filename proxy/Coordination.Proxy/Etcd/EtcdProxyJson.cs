using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The JSON types of etcd's proxies.</summary>
[JsonSerializable(typeof(Dictionary<string, string>), TypeInfoPropertyName = "Texts")]
[JsonSerializable(typeof(Dictionary<string, IReadOnlyList<string>>), TypeInfoPropertyName = "Lists")]
internal sealed partial class EtcdProxyJson : JsonSerializerContext;
