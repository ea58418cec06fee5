namespace Coordination.Api.V2;

/// <summary>A node and the directories above it, read at one revision.</summary>
/// <param name="Index">The revision of the store.</param>
/// <param name="Parents">The directories above the node, from the top, without the root.</param>
/// <param name="Target">The node; it may not exist.</param>
internal sealed record NodeLookup(long Index, IReadOnlyList<StoredNode> Parents, StoredNode Target)
{
    /// <summary>Returns the node.</summary>
    /// <exception cref="V2Exception">The node or a directory above it does not exist.</exception>
    public StoredNode GetTarget()
    {
        CheckParents();
        if (Parents.Append(Target).FirstOrDefault(static node => !node.Exists) is { } missing)
        {
            throw Refuse(V2Error.KeyNotFound(missing.Path));
        }

        return Target;
    }

    /// <summary>Checks that no directory above the node is a file.</summary>
    /// <exception cref="V2Exception">One of them is.</exception>
    public void CheckParents()
    {
        if (Parents.FirstOrDefault(static node => node.IsFile) is { } file)
        {
            throw Refuse(V2Error.NotDirectory(file.Path));
        }
    }

    public V2Exception Refuse(V2Error error) => new(error, Index);
}
