using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Discovery;

/// <summary>The list for <c>http_sd_configs</c> of Prometheus: each instance with its labels.</summary>
internal static partial class TargetList
{
    private const string Prefix = "__meta_coordination_";

    public static ReadOnlyMemory<byte> Write(IReadOnlyList<ListedInstance> instances) => ResponseBuffer.Serialize(
        instances.Select(static listed => new Group([listed.Target], GetLabels(listed.Instance, listed.Role))), Json.Default.Groups);

    /// <summary>
    /// Returns the labels of an instance. Metrics get only <c>service</c>: instances of two services at one address need different labels,
    /// and Prometheus removes those that begin with underscores after its relabelling.
    /// </summary>
    private static Dictionary<string, string> GetLabels(ServiceInstance instance, InstanceRole role)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["service"] = instance.Service,
            [Prefix + "id"] = instance.Id,
            [Prefix + "status"] = InstanceDocument.TextOf(instance.Health),
            [Prefix + "draining"] = instance.IsDraining ? "true" : "false",
            [Prefix + "zone"] = instance.Zone ?? string.Empty,
            [Prefix + "version"] = instance.Version ?? string.Empty,

            // With separators at both ends, so that a pattern can find a complete tag.
            [Prefix + "tags"] = instance.Tags.Count == 0 ? string.Empty : $",{string.Join(',', instance.Tags)},",
        };
        if (role != InstanceRole.Any)
        {
            labels[Prefix + "role"] = role == InstanceRole.Leader ? ServiceLeader.LeaderName : ServiceLeader.FollowerName;
        }

        foreach (var (name, port) in instance.Ports)
        {
            labels[$"{Prefix}port_{ToLabelName(name).ToLowerInvariant()}"] = port.ToString(CultureInfo.InvariantCulture);
        }

        foreach (var (key, value) in instance.Metadata.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            labels.TryAdd($"{Prefix}metadata_{ToLabelName(key)}", value);
        }

        return labels;
    }

    private static string ToLabelName(string text) => string.Create(text.Length, text, static (name, source) =>
    {
        for (var place = 0; place < name.Length; place++)
        {
            name[place] = char.IsAsciiLetterOrDigit(source[place]) ? source[place] : '_';
        }
    });

    private sealed record Group(string[] Targets, Dictionary<string, string> Labels);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(IEnumerable<Group>), TypeInfoPropertyName = "Groups")]
    private sealed partial class Json : JsonSerializerContext;
}
