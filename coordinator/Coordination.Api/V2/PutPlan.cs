using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>Plans what a PUT changes: set, create, update or compare-and-swap.</summary>
internal static class PutPlan
{
    /// <summary>Checks whether the request is possible.</summary>
    /// <exception cref="V2Exception">It is not.</exception>
    public static void Check(NodeLookup found, NodeRequest request)
    {
        if (request.Path == NodePath.Root)
        {
            throw found.Refuse(V2Error.RootReadOnly);
        }

        found.CheckParents();
        var action = ActionOf(request);
        if (action is NodeAction.Update or NodeAction.CompareAndSwap || request.IsRefresh)
        {
            found.GetTarget();
        }

        if (FindObstacle(found.Target, request, action) is { } obstacle)
        {
            throw found.Refuse(obstacle);
        }
    }

    /// <summary>Returns the change for a request that was checked.</summary>
    /// <param name="found">The node as it is.</param>
    /// <param name="request">The request.</param>
    /// <param name="lease">The lease of the node; none if it does not expire.</param>
    /// <param name="expires">The time at which the node expires.</param>
    public static NodeChange Create(NodeLookup found, NodeRequest request, LeaseId lease, DateTimeOffset? expires)
    {
        var action = ActionOf(request);
        var target = found.Target;
        var before = target.Exists ? target.ToNode() : null;
        var isSame = action is NodeAction.Update or NodeAction.CompareAndSwap;
        var after = new Node(request.Path)
        {
            IsDirectory = isSame ? target.IsDirectory : request.IsDirectory,
            Expires = expires,
            CreatedIndex = isSame ? before!.CreatedIndex : 0,
        };
        after = after with { Value = after.IsDirectory ? null : request.IsRefresh ? before!.Value : request.Value };
        var attributes = new NodeAttributes
        {
            IsDirectory = after.IsDirectory,
            CreatedIndex = after.CreatedIndex,

            // As in etcd, a new time to live does not count as a change of the directory.
            ModifiedIndex = isSame && after.IsDirectory ? before!.ModifiedIndex : 0,
            Expires = expires,
            TimeToLive = (long?)request.TimeToLive?.TotalSeconds,
            Action = request.IsRefresh ? null : action,
        };
        var options = new PutOptions { Lease = lease };
        List<Operation> operations =
            [.. CreateParents(found), Operation.Put(NodePath.AttributesOf(after.Path), attributes.Encode(), options)];
        if (!after.IsDirectory)
        {
            operations.Add(Operation.Put(after.Path, request.IsRefresh ? target.Value!.Value : request.Value, options));
        }
        else if (target.Value is not null)
        {
            operations.Add(Operation.Delete(after.Path));
        }

        operations.AddRange(ChangeMark(after, target.HasMark));

        return new NodeChange(
            [.. found.Parents.SelectMany(RemainsDirectory), .. target.Unchanged], operations,
            index => new NodeEvent(
                action,
                after with { ModifiedIndex = index, CreatedIndex = isSame ? after.CreatedIndex : index },
                action == NodeAction.Create ? null : before, index));
    }

    /// <summary>Returns the operations that mark a directory that expires, and remove the mark of others.</summary>
    public static IEnumerable<Operation> ChangeMark(Node after, bool hasMark) => (after.IsDirectory && after.Expires is not null) switch
    {
        true when !hasMark => [Operation.Put(NodePath.MarkOf(after.Path), string.Empty)],
        false when hasMark => [Operation.Delete(NodePath.MarkOf(after.Path))],
        _ => [],
    };

    /// <summary>Returns the operations that write the missing attributes of the directories above a node.</summary>
    public static IEnumerable<Operation> CreateParents(NodeLookup found) =>
        found.Parents.Where(static parent => !parent.HasAttributes).Select(static parent => Operation.Put(
            NodePath.AttributesOf(parent.Path),
            new NodeAttributes { IsDirectory = true, CreatedIndex = parent.Exists ? parent.ToNode().CreatedIndex : 0 }.Encode()));

    /// <summary>Returns the conditions that a directory above the node still exists.</summary>
    public static IEnumerable<Condition> RemainsDirectory(StoredNode parent) =>
        parent.HasAttributes ? [Condition.Exists(NodePath.AttributesOf(parent.Path))] : parent.Unchanged;

    private static string ActionOf(NodeRequest request) => request switch
    {
        { PreviousExists: false } => NodeAction.Create,
        { HasComparison: true } => NodeAction.CompareAndSwap,
        { PreviousExists: true } => NodeAction.Update,
        _ => NodeAction.Set,
    };

    private static V2Error? FindObstacle(StoredNode target, NodeRequest request, string action) => action switch
    {
        NodeAction.Create => target.Exists ? V2Error.KeyExists(target.Path) : null,
        NodeAction.CompareAndSwap => target.IsDirectory ? V2Error.NotFile(target.Path) : request.FindMismatch(target.ToNode()),
        NodeAction.Update => target.IsDirectory && request.Value.Length > 0 ? V2Error.NotFile(target.Path) : null,
        _ => target.IsDirectory ? V2Error.NotFile(target.Path) : null,
    };
}
