namespace Coordination.Api.V2;

/// <summary>A file or a directory of the v2 API.</summary>
internal sealed record Node(string Path)
{
    public bool IsDirectory { get; init; }

    /// <summary>Gets the value of a file; null for directories and deleted files.</summary>
    public string? Value { get; init; }

    public long CreatedIndex { get; init; }

    public long ModifiedIndex { get; init; }

    public DateTimeOffset? Expires { get; init; }

    /// <summary>Gets the children that a listing shows.</summary>
    public List<Node> Children { get; init; } = [];
}

/// <summary>A change of a node, or its current state.</summary>
/// <param name="Action">One of <see cref="NodeAction"/>.</param>
/// <param name="Node">The node after it.</param>
/// <param name="Previous">The node before it; null if it did not exist.</param>
/// <param name="Index">The revision of the store after it.</param>
internal sealed record NodeEvent(string Action, Node Node, Node? Previous, long Index)
{
    /// <summary>Gets a value that indicates whether the change created the node where nothing was.</summary>
    public bool IsCreation => Previous is null && Action is NodeAction.Set or NodeAction.Create;

    /// <summary>Gets a value that indicates whether the node no longer exists.</summary>
    public bool IsDeletion => Action is NodeAction.Delete or NodeAction.CompareAndDelete or NodeAction.Expire;
}

/// <summary>The names of actions.</summary>
internal static class NodeAction
{
    public const string Get = "get";
    public const string Set = "set";
    public const string Create = "create";
    public const string Update = "update";
    public const string Delete = "delete";
    public const string CompareAndSwap = "compareAndSwap";
    public const string CompareAndDelete = "compareAndDelete";
    public const string Expire = "expire";
}
