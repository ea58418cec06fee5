using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>The keys of a node in the store. Keys that clients of the v3 API wrote have no attributes.</summary>
/// <param name="Path">The path of the node.</param>
/// <param name="Value">The key with the value; null without one.</param>
/// <param name="Attributes">The key with the attributes; null without them.</param>
/// <param name="FirstChild">The first key below the node; null without one, or if it was not read.</param>
internal sealed record StoredNode(string Path, KeyValue? Value, KeyValue? Attributes, KeyValue? FirstChild = null)
{
    private readonly NodeAttributes? _attributes = NodeAttributes.Find(Attributes);

    /// <summary>Gets a value that indicates whether the node is, or was, a directory that expires.</summary>
    public bool HasMark { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the node was a directory that has expired. Its children are still in the store.
    /// </summary>
    public bool HasExpired => HasMark && Attributes is null;

    public bool HasAttributes => _attributes is not null;

    public bool IsDirectory =>
        Path == NodePath.Root || _attributes is { IsDirectory: true } || (Value is null && FirstChild is not null);

    public bool IsFile => !IsDirectory && Value is not null;

    public bool Exists => IsDirectory || IsFile;

    /// <summary>Gets the lease of this node alone; none if the node does not expire, or if the v3 API wrote it.</summary>
    public LeaseId OwnLease => Current is not null ? Attributes!.Lease : LeaseId.None;

    /// <summary>Gets the conditions that fail after any change of the node.</summary>
    public IEnumerable<Condition> Unchanged =>
    [
        Condition.ModRevision(Path, Comparison.Equal, Value?.ModRevision ?? 0),
        Condition.ModRevision(NodePath.AttributesOf(Path), Comparison.Equal, Attributes?.ModRevision ?? 0),
    ];

    /// <summary>Gets the attributes, unless a client of the v3 API has written the value since.</summary>
    private NodeAttributes? Current => IsDirectory || Attributes?.ModRevision >= Value?.ModRevision ? _attributes : null;

    /// <summary>Gets the time to live that the client gave the node; null if it does not expire.</summary>
    public TimeSpan? TimeToLive => Current?.TimeToLive is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    public Node ToNode()
    {
        if (Path == NodePath.Root)
        {
            return new Node(Path) { IsDirectory = true };
        }

        var origin = Current is not null ? Attributes : Value ?? FirstChild;
        var created = Current?.CreatedIndex ?? origin?.CreateRevision ?? 0;
        var modified = Current?.ModifiedIndex ?? (Value is null ? origin?.CreateRevision : origin?.ModRevision) ?? 0;
        return new Node(Path)
        {
            IsDirectory = IsDirectory,
            Value = IsDirectory ? null : Value?.Value.ToString(),
            CreatedIndex = created != 0 ? created : Attributes?.ModRevision ?? 0,
            ModifiedIndex = modified != 0 ? modified : Attributes?.ModRevision ?? 0,
            Expires = Current?.Expires,
        };
    }
}
