namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>
/// A node of <see cref="KeyTree"/>. Only the writer changes nodes, and only those of the tree's current epoch, because readers may have
/// snapshots with older ones. <see cref="KeyTreeLeaf.Link"/> is the exception.
/// </summary>
internal abstract class KeyTreeNode(long epoch)
{
    /// <summary>The maximum number of keys in a leaf and of children in a branch. It is small, because changes copy nodes.</summary>
    public const int Capacity = 32;

    /// <summary>A node with fewer items is merged with a neighbour if possible.</summary>
    public const int LowWater = Capacity / 4;

    /// <summary>Gets the epoch in which the node was created.</summary>
    public long Epoch { get; } = epoch;

    /// <summary>Gets the number of keys (leaf) or children (branch).</summary>
    public int Count { get; protected set; }

    /// <summary>Gets the first key in the subtree, which must not be empty.</summary>
    public abstract byte[] FirstKey { get; }

    /// <summary>Gets the number of existing keys in the subtree, without tombstones.</summary>
    public long Live { get; protected set; }

    /// <summary>
    /// Gets a revision since which no key in the subtree was created or deleted, so that <see cref="Live"/> is also the number of keys that
    /// existed then.
    /// </summary>
    public long LiveSince { get; protected set; }
}
