namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>
/// A snapshot of a partition's keys, for any thread. It may contain versions that are newer than the snapshot if the key existed all the
/// time, so readers must find the version of their revision (<see cref="KeyVersion.At"/>).
/// </summary>
internal readonly struct KeyTreeSnapshot(KeyTreeNode root)
{
    private readonly KeyTreeNode _root = root;

    /// <summary>Gets the number of existing keys.</summary>
    public long LiveCount => _root.Live;

    /// <summary>Returns the newest version of a key, which may be a tombstone; null if the index does not contain the key.</summary>
    public KeyVersion? Find(ReadOnlySpan<byte> key) => Locate(key).Newest;

    /// <summary>Returns the position of a key.</summary>
    public KeySlot Locate(ReadOnlySpan<byte> key)
    {
        var node = _root;
        while (node is KeyTreeBranch branch)
        {
            node = branch.Children[branch.ChildOf(key)];
        }

        var leaf = (KeyTreeLeaf)node;
        var place = leaf.LowerBound(key);
        return leaf.Holds(place, key) ? new KeySlot(leaf, place) : default;
    }

    /// <summary>Returns the number of existing keys in a range. It needs two descents for a range of any size.</summary>
    public long CountLive(KeyRange range)
    {
        if (range.IsEmpty)
        {
            return 0;
        }

        var before = LiveBefore(range.Start);
        return (range.End is null ? LiveCount : LiveBefore(range.End)) - before;
    }

    /// <summary>
    /// Returns the number of keys in a range that existed at a revision. It visits only the ends of the range, and the nodes in which keys
    /// were created or deleted since then.
    /// </summary>
    public long CountLive(KeyRange range, long revision)
    {
        var visited = 0L;
        return CountLive(range, revision, ref visited);
    }

    /// <summary>Counts the keys at a revision, and adds the size of the visited nodes to <paramref name="visited"/>.</summary>
    public long CountLive(KeyRange range, long revision, ref long visited) =>
        range.IsEmpty ? 0 : CountLive(_root, range.Start, range.End, revision, ref visited);

    /// <summary>Measures a range, much faster than a scan: it looks only at existing keys, and only if sizes are needed.</summary>
    public RangeSize Measure(KeyRange range, bool needsBytes) =>
        range.IsEmpty ? default : RangeSize.Of(_root, range.Start, range.End, needsBytes);

    /// <summary>Creates a cursor before the first key of the range.</summary>
    public KeyTreeCursor Scan(KeyRange range) => new(_root, range);

    /// <summary>Returns the newest versions of the existing keys in a range. It skips the subtrees that have only tombstones.</summary>
    public List<KeyVersion> ListLive(KeyRange range)
    {
        List<KeyVersion> live = new((int)CountLive(range));
        AddLive(_root, range, live);
        return live;
    }

    private static void AddLive(KeyTreeNode node, KeyRange range, List<KeyVersion> live)
    {
        if (node is KeyTreeBranch { Live: > 0 } branch)
        {
            var last = range.End is null ? branch.Count - 1 : branch.ChildOf(range.End);
            for (var i = branch.ChildOf(range.Start); i <= last; i++)
            {
                AddLive(branch.Children[i], range, live);
            }
        }
        else if (node is KeyTreeLeaf { Live: > 0 } leaf)
        {
            foreach (var version in leaf.Versions)
            {
                if (!version.IsTombstone && range.Contains(version.Key))
                {
                    live.Add(version);
                }
            }
        }
    }

    /// <summary>Counts the keys of a subtree. An end of the range that is outside of the subtree is null.</summary>
    private static long CountLive(KeyTreeNode node, byte[]? start, byte[]? end, long revision, ref long visited)
    {
        if (start is null && end is null && node.LiveSince <= revision)
        {
            return node.Live;
        }

        visited += node.Count;
        long live = 0;
        if (node is KeyTreeBranch branch)
        {
            var first = start is null ? 0 : branch.ChildOf(start);
            var last = end is null ? branch.Count - 1 : branch.ChildOf(end);
            for (var i = first; i <= last; i++)
            {
                live += CountLive(branch.Children[i], i == first ? start : null, i == last ? end : null, revision, ref visited);
            }

            return live;
        }

        var leaf = (KeyTreeLeaf)node;
        var after = end is null ? leaf.Count : leaf.LowerBound(end);
        for (var i = start is null ? 0 : leaf.LowerBound(start); i < after; i++)
        {
            live += leaf.Versions[i].FindPacked(revision) is { Version: > 0 } ? 1 : 0;
        }

        return live;
    }

    private long LiveBefore(ReadOnlySpan<byte> key)
    {
        long live = 0;
        var node = _root;
        while (node is KeyTreeBranch branch)
        {
            var child = branch.ChildOf(key);
            live += branch.LiveBefore(child);
            node = branch.Children[child];
        }

        var leaf = (KeyTreeLeaf)node;
        return live + leaf.LiveBefore(leaf.LowerBound(key));
    }
}
