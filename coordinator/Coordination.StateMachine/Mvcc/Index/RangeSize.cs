namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>The size of a range in the index.</summary>
/// <param name="Entries">The number of keys that a scan visits, including tombstones.</param>
/// <param name="Bytes">The memory of all existing keys in a result.</param>
/// <param name="LargestBytes">The memory of the largest one.</param>
internal readonly record struct RangeSize(long Entries, long Bytes, long LargestBytes)
{
    /// <summary>Measures a subtree. An end of the range that is outside of the subtree is null.</summary>
    public static RangeSize Of(KeyTreeNode node, byte[]? start, byte[]? end, bool needsBytes)
    {
        RangeSize size = default;
        if (node is KeyTreeBranch branch)
        {
            var first = start is null ? 0 : branch.ChildOf(start);
            var last = end is null ? branch.Count - 1 : branch.ChildOf(end);
            for (var i = first; i <= last; i++)
            {
                size = size.Add(Of(branch.Children[i], i == first ? start : null, i == last ? end : null, needsBytes));
            }

            return size;
        }

        var leaf = (KeyTreeLeaf)node;
        var (from, after) = (start is null ? 0 : leaf.LowerBound(start), end is null ? leaf.Count : leaf.LowerBound(end));
        for (var i = from; needsBytes && leaf.Live > 0 && i < after; i++)
        {
            var bytes = ResultBudget.SizeOf(leaf.Versions[i], hasValue: true);
            size = size.Add(new RangeSize(0, bytes, bytes));
        }

        return size with { Entries = after - from };
    }

    private RangeSize Add(RangeSize other) => new(Entries + other.Entries, Bytes + other.Bytes, Math.Max(LargestBytes, other.LargestBytes));
}
