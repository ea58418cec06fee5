using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coordination.Recipes;

/// <summary>
/// An operator's drain is a separate key without a lease. It overrides the state in the registration.
/// So the drain survives a restart, and a new registration by any client.
/// </summary>
internal static class OperatorDrain
{
    private static ReadOnlySpan<byte> Suffix => "/drained"u8;

    public static Key MarkOf(Key instance) => instance.Append("/drained");

    /// <summary>Returns the key of the instance that a mark belongs to; null for a key with another ending.</summary>
    public static Key? FindInstance(Key mark) => mark.Bytes.Span.EndsWith(Suffix) ? new Key(mark.Bytes[..^Suffix.Length]) : (Key?)null;

    /// <summary>Returns an instance as the marks among some keys leave it.</summary>
    public static ServiceInstance? Apply(ServiceInstance? instance, Key key, CacheSnapshot? keys) =>
        instance is { IsDraining: false } && keys?.Find(MarkOf(key)) is not null ? instance with { IsDraining = true } : instance;

    /// <summary>Adds the unchanged registrations whose marks have changed.</summary>
    public static PrefixChange AddAffectedKeys(PrefixChange change)
    {
        var affected = change.Changes.Select(static one => FindInstance(one.Key)).OfType<Key>().Select(key => change.Keys.Find(key))
            .OfType<KeyValue>().Select(static key => new CacheChange(key.Key, key, key)).ToList();
        return affected.Count == 0 ? change : change with { Changes = [.. change.Changes.UnionBy(affected, static one => one.Key)] };
    }

    /// <summary>
    /// Returns the function that marks a value as draining; null unless another client has edited it so. Earlier releases and programs
    /// that use a real etcd drain in this way.
    /// </summary>
    /// <param name="own">The last value of the instance's process.</param>
    /// <param name="present">The key in the store.</param>
    public static Func<Value, Value>? Find(Value own, KeyValue present)
    {
        try
        {
            return Read(present.Value).IsDraining && !Read(own).IsDraining ? Drain : null;
        }
        catch (JsonException)
        {
            // The next write repairs the key.
            return null;
        }

        ServiceInstance Read(Value value) => InstanceDocument.Read("service", "id", present with { Value = value });
    }

    private static Value Drain(Value value)
    {
        var instance = JsonNode.Parse(value.Bytes.Span)!;
        instance["draining"] = true;
        return instance.ToJsonString();
    }
}
