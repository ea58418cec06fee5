using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>
/// Stores the policy of a service in the metadata of its cluster, so that YARP notices changes. It is parsed once for each cluster.
/// </summary>
internal static class ClusterPolicy
{
    private const string Key = "coordination.policy";

    private static readonly ConditionalWeakTable<ClusterConfig, ServicePolicy> Read = [];

    public static IReadOnlyDictionary<string, string> Write(ServicePolicy policy) => new Dictionary<string, string>(StringComparer.Ordinal)
    {
        [Key] = JsonSerializer.Serialize(policy, PolicyJson.Default.ServicePolicy),
    };

    /// <summary>Returns whether the proxy has created the cluster with this metadata.</summary>
    public static bool IsIn(IReadOnlyDictionary<string, string>? metadata) => metadata?.ContainsKey(Key) == true;

    /// <summary>Returns the policy of a cluster; an empty one if the proxy did not create the cluster.</summary>
    public static ServicePolicy Of(ClusterConfig cluster) => Read.GetValue(cluster, static cluster => Of(cluster.Metadata));

    /// <summary>Returns the policy in a cluster's metadata; parsed each time.</summary>
    public static ServicePolicy Of(IReadOnlyDictionary<string, string>? metadata) => metadata?.GetValueOrDefault(Key) is { } text
        ? JsonSerializer.Deserialize(text, PolicyJson.Default.ServicePolicy) ?? ServicePolicy.Default
        : ServicePolicy.Default;
}

/// <summary>The JSON format of policies in YARP's metadata.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ServicePolicy))]
[JsonSerializable(typeof(RouteRules))]
internal sealed partial class PolicyJson : JsonSerializerContext;
