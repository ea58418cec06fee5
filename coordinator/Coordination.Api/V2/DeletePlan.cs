using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>Plans what a DELETE changes.</summary>
internal static class DeletePlan
{
    public static NodeChange Create(NodeLookup found, NodeRequest request)
    {
        if (request.Path == NodePath.Root)
        {
            throw found.Refuse(V2Error.RootReadOnly);
        }

        var target = found.GetTarget();
        var before = target.ToNode();
        if (FindObstacle(target, before, request) is { } obstacle)
        {
            throw found.Refuse(obstacle);
        }

        if (request.HasComparison)
        {
            return CreateCompared(target, before);
        }

        List<Condition> conditions = [.. target.Unchanged];
        List<Operation> operations = [Operation.DeleteRange(NodePath.NodeOf(target.Path))];
        if (target.IsDirectory && request.IsRecursive)
        {
            operations.Add(Operation.DeleteRange(NodePath.ChildrenOf(target.Path)));
        }
        else if (target.IsDirectory)
        {
            conditions.Add(Condition.NoneOf(NodePath.ChildrenOf(target.Path)));
        }

        return new NodeChange(conditions, operations, index => Describe(NodeAction.Delete, before, index));
    }

    /// <summary>Returns the event of a node that no longer exists.</summary>
    public static NodeEvent Describe(string action, Node before, long index) => new(
        action,
        new Node(before.Path) { IsDirectory = before.IsDirectory, CreatedIndex = before.CreatedIndex, ModifiedIndex = index },
        before, index);

    /// <summary>
    /// Deletes a file, and writes attributes that name the action to watchers. Attributes without a value are no node, so they have no
    /// effect until the cleanup removes them or a later request replaces them.
    /// </summary>
    private static NodeChange CreateCompared(StoredNode file, Node before)
    {
        var attributes = new NodeAttributes { Action = NodeAction.CompareAndDelete };
        List<Operation> operations =
            [Operation.Delete(file.Path), Operation.Put(NodePath.AttributesOf(file.Path), attributes.Encode())];
        if (file.HasMark)
        {
            operations.Add(Operation.Delete(NodePath.MarkOf(file.Path)));
        }

        return new NodeChange([.. file.Unchanged], operations, index => Describe(NodeAction.CompareAndDelete, before, index))
        {
            Temporary = NodePath.AttributesOf(file.Path),
        };
    }

    private static V2Error? FindObstacle(StoredNode target, Node before, NodeRequest request) => target.IsDirectory switch
    {
        true when request.HasComparison || !(request.IsDirectory || request.IsRecursive) => V2Error.NotFile(target.Path),
        true when !request.IsRecursive && target.FirstChild is not null => V2Error.DirectoryNotEmpty(target.Path),
        _ => request.FindMismatch(before),
    };
}
