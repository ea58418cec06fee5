using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>Reads one part of a path.</summary>
internal static class NodeLevel
{
    /// <summary>The number of operations that read a level.</summary>
    public const int Operations = 2;

    /// <summary>Returns the operations that read a level: the node's own keys, and the first one below it.</summary>
    public static Operation[] Read(string path, ReadOptions options) =>
    [
        Operation.GetRange(NodePath.NodeOf(path), new RangeOptions { Read = options }),
        Operation.GetRange(NodePath.ChildrenOf(path), new RangeOptions { Limit = 1, Read = options with { KeysOnly = true } }),
    ];

    /// <summary>Creates the node from the results. The second one is missing if the user may not read the children.</summary>
    public static StoredNode Create(string path, ReadOnlySpan<OperationResult> results)
    {
        var own = ((RangeResult)results[0]).KeyValues;
        return new StoredNode(
            path,
            own.FirstOrDefault(found => found.Key == path),
            own.FirstOrDefault(found => found.Key == NodePath.AttributesOf(path)),
            results.Length > 1 && ((RangeResult)results[1]).KeyValues is [var first, ..] ? first : null)
        {
            HasMark = own.Any(found => found.Key == NodePath.MarkOf(path)),
        };
    }
}
