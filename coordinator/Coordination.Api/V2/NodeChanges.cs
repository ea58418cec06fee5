using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>Turns changes of keys into those of nodes, for a wait on one path. Thread-safe.</summary>
internal sealed class NodeChanges(string path, bool isRecursive, TimeProvider time)
{
    /// <summary>
    /// Gets the ranges of keys that can be watched, for users who may read less and less: the node with everything below it and all
    /// directories above it, the node without them, and only what is below it.
    /// </summary>
    public IReadOnlyList<KeyRange> Ranges { get; } =
    [
        RangeOf(NodePath.ParentsOf(path).FirstOrDefault(path)),
        .. isRecursive ? [RangeOf(path), NodePath.ChildrenOf(path)] : (KeyRange[])[NodePath.NodeOf(path)],
    ];

    /// <summary>Returns the changes of one revision. Nodes that are deleted with their directory have no events.</summary>
    public IEnumerable<NodeEvent> Read(WatchBatch batch)
    {
        NodeEvent[] changes =
        [
            .. from change in batch.Events
               group change by NodePath.Read(change.KeyValue.Key).Path into node
               let found = Describe(node.Key, [.. node], batch.Revision)
               where found is not null
               select found,
        ];
        HashSet<string> deleted =
        [
            .. changes.Where(static change => change is { IsDeletion: true, Node.IsDirectory: true })
                .Select(static change => change.Node.Path),
            .. FindCleaned(batch, [.. batch.Events.Select(static change => change.KeyValue.Key)]),
        ];
        return changes.Where(change => IsWatched(change) && !NodePath.IsBelowAny(change.Node.Path, deleted));
    }

    /// <summary>Returns the directories that expired earlier, and whose children are removed now.</summary>
    private static IEnumerable<string> FindCleaned(WatchBatch batch, HashSet<Key> changed) =>
        from change in batch.Events
        where change.Kind == WatchEventKind.Delete
        let key = NodePath.Read(change.KeyValue.Key)
        where key.Kind == NodeKey.Mark && !changed.Contains(NodePath.AttributesOf(key.Path))
        select key.Path;

    private static KeyRange RangeOf(string path) => KeyRange.Between(path, NodePath.ChildrenOf(path).End);

    private bool IsWatched(NodeEvent change) =>
        change.Node.Path == path
        || (isRecursive && NodePath.IsBelow(change.Node.Path, path) && !NodePath.IsHidden(change.Node.Path, path))
        || (change is { IsDeletion: true, Node.IsDirectory: true } && NodePath.IsBelow(path, change.Node.Path));

    private NodeEvent? Describe(string changed, IReadOnlyList<WatchEvent> events, long index)
    {
        var value = events.FirstOrDefault(static change => NodePath.Read(change.KeyValue.Key).Kind == NodeKey.Value);
        var attributes = events.FirstOrDefault(static change => NodePath.Read(change.KeyValue.Key).Kind == NodeKey.Attributes);
        var before = new StoredNode(changed, value?.Previous, attributes?.Previous);
        var previous = before.Exists ? before.ToNode() : null;
        var after = new StoredNode(changed, FindWritten(value), FindWritten(attributes));
        if (!after.Exists)
        {
            return previous is null ? null : DeletePlan.Describe(FindDeletion(after, previous), previous, index);
        }

        // Without attributes, a client of the v3 API has written the value.
        var action = after.HasAttributes ? NodeAttributes.Find(after.Attributes)?.Action : NodeAction.Set;
        return action is null ? null : new NodeEvent(action, after.ToNode(), action == NodeAction.Create ? null : previous, index);
    }

    private string FindDeletion(StoredNode after, Node previous) => NodeAttributes.Find(after.Attributes)?.Action switch
    {
        NodeAction.CompareAndDelete => NodeAction.CompareAndDelete,
        _ => previous.Expires <= time.GetUtcNow() ? NodeAction.Expire : NodeAction.Delete,
    };

    private static KeyValue? FindWritten(WatchEvent? change) => change is { Kind: WatchEventKind.Put } ? change.KeyValue : null;
}
