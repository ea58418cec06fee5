using System.Text.Json;
using System.Text.Json.Nodes;

namespace Coordination.Recipes;

/// <summary>Keeps an instance draining that an operator has drained, when its process writes the registration again.</summary>
internal static class OperatorDrain
{
    /// <summary>Returns the function that marks a value as draining; null unless another client has drained the instance.</summary>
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
