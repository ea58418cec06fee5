namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>
/// The index of a partition's keys: a B+ tree whose nodes store the number of existing keys below them, so that a range is counted by
/// finding its two ends. One thread writes; readers on any thread use snapshots, which are free to take. The set of keys in a snapshot
/// never changes: the writer copies a node before its first change after <see cref="Publish"/> (path copying), and then changes the copy in
/// place.
/// </summary>
/// <remarks>
/// An update of an existing key copies nothing, since it is the most frequent write. The new version is linked in front of the older ones,
/// and becomes visible in all snapshots that share the leaf. Readers follow the versions back to their own revision (<see
/// cref="KeyVersion.At"/>).
/// </remarks>
internal sealed class KeyTree
{
    private KeyTreeNode _root;
    private long _epoch = 1;

    /// <summary>Creates an empty index.</summary>
    public KeyTree() => _root = new KeyTreeLeaf(_epoch);

    /// <summary>Gets the number of keys in the index, including tombstones.</summary>
    public long KeyCount { get; private set; }

    /// <summary>Gets the total length of the keys.</summary>
    public long KeyBytes { get; private set; }

    /// <summary>Gets the total length of the existing keys.</summary>
    public long LiveKeyBytes { get; private set; }

    /// <summary>Takes a snapshot. Later changes go to copies.</summary>
    public KeyTreeSnapshot Publish()
    {
        _epoch++;
        return new KeyTreeSnapshot(_root);
    }

    /// <summary>Returns the writer's own view. It is valid until the next change.</summary>
    public KeyTreeSnapshot View() => new(_root);

    /// <summary>Finds the place of a key in the index. The result is valid until the next change.</summary>
    public KeySlot Locate(ReadOnlySpan<byte> key) => View().Locate(key);

    /// <summary>Makes <paramref name="version"/> the newest version of its key, which <see cref="Locate"/> found in a slot.</summary>
    public void Set(KeySlot slot, KeyVersion version)
    {
        if (!slot.TryLink(version))
        {
            Set(version);
        }
    }

    /// <summary>Makes <paramref name="version"/> the newest version of its key.</summary>
    private void Set(KeyVersion version)
    {
        var grown = Set(_root, version);
        _root = grown.Node;
        if (grown.Right is { } right)
        {
            var root = new KeyTreeBranch(_epoch);
            root.Insert(0, grown.Node);
            root.Insert(1, right);
            _root = root;
        }
    }

    /// <summary>Removes a key from the index if it exists.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        _root = Remove(_root, key);
        while (_root is KeyTreeBranch { Count: 1 } branch)
        {
            _root = branch.Children[0];
        }
    }

    private ChangedNode Set(KeyTreeNode node, KeyVersion version) =>
        node is KeyTreeLeaf leaf ? SetInLeaf(GetWritable(leaf), version) : SetInBranch(GetWritable((KeyTreeBranch)node), version);

    private ChangedNode SetInLeaf(KeyTreeLeaf leaf, KeyVersion version)
    {
        var place = leaf.LowerBound(version.Key);
        LiveKeyBytes += LiveLengthOf(version);
        if (leaf.Holds(place, version.Key))
        {
            LiveKeyBytes -= LiveLengthOf(leaf.Versions[place]);
            leaf.Replace(place, version);
            return new ChangedNode(leaf);
        }

        KeyCount++;
        KeyBytes += version.Key.Length;
        if (leaf.Count < KeyTreeNode.Capacity)
        {
            leaf.Insert(place, version);
            return new ChangedNode(leaf);
        }

        // Split at the end if keys are inserted in order, which leaves full leaves instead of half-full ones.
        var right = leaf.SplitAt(place == leaf.Count ? leaf.Count : leaf.Count / 2);
        if (place >= leaf.Count)
        {
            right.Insert(place - leaf.Count, version);
        }
        else
        {
            leaf.Insert(place, version);
        }

        return new ChangedNode(leaf, right);
    }

    private ChangedNode SetInBranch(KeyTreeBranch branch, KeyVersion version)
    {
        var child = branch.ChildOf(version.Key);
        var liveBefore = branch.Children[child].Live;
        var grown = Set(branch.Children[child], version);
        branch.SetChild(child, grown.Node);
        branch.AdjustLive(grown.Node.Live - liveBefore, version.Modified.Main);
        if (grown.Right is not { } newChild)
        {
            return new ChangedNode(branch);
        }

        var place = child + 1;
        if (branch.Count < KeyTreeNode.Capacity)
        {
            branch.Insert(place, newChild);
            return new ChangedNode(branch);
        }

        var right = branch.SplitAt(place == branch.Count ? branch.Count - 1 : branch.Count / 2);
        if (place > branch.Count)
        {
            right.Insert(place - branch.Count, newChild);
        }
        else
        {
            branch.Insert(place, newChild);
        }

        return new ChangedNode(branch, right);
    }

    private KeyTreeNode Remove(KeyTreeNode node, ReadOnlySpan<byte> key)
    {
        if (node is KeyTreeLeaf leaf)
        {
            var place = leaf.LowerBound(key);
            if (!leaf.Holds(place, key))
            {
                return leaf;
            }

            KeyCount--;
            KeyBytes -= key.Length;
            LiveKeyBytes -= LiveLengthOf(leaf.Versions[place]);
            leaf = GetWritable(leaf);
            leaf.RemoveAt(place);
            return leaf;
        }

        var branch = (KeyTreeBranch)node;
        var child = branch.ChildOf(key);
        var before = branch.Children[child];
        var after = Remove(before, key);
        if (ReferenceEquals(before, after) && before.Epoch != _epoch)
        {
            return branch;
        }

        branch = GetWritable(branch);
        if (after.Count == 0)
        {
            branch.RemoveAt(child);
        }
        else
        {
            branch.SetChild(child, after);
            if (after.Count < KeyTreeNode.LowWater)
            {
                MergeWithNeighbour(branch, child);
            }
        }

        branch.Recount();
        return branch;
    }

    /// <summary>
    /// Merges an underfull child with a neighbour if both fit into one node. Otherwise the child stays underfull, which is still correct.
    /// </summary>
    private void MergeWithNeighbour(KeyTreeBranch branch, int child)
    {
        for (var left = Math.Max(0, child - 1); left <= child && left + 1 < branch.Count; left++)
        {
            if (branch.Children[left].Count + branch.Children[left + 1].Count > KeyTreeNode.Capacity)
            {
                continue;
            }

            if (branch.Children[left] is KeyTreeLeaf leaf)
            {
                leaf = GetWritable(leaf);
                leaf.Append((KeyTreeLeaf)branch.Children[left + 1]);
                branch.SetChild(left, leaf);
            }
            else
            {
                var inner = GetWritable((KeyTreeBranch)branch.Children[left]);
                inner.Append((KeyTreeBranch)branch.Children[left + 1]);
                branch.SetChild(left, inner);
            }

            branch.RemoveAt(left + 1);
            return;
        }
    }

    private static int LiveLengthOf(KeyVersion version) => version.IsTombstone ? 0 : version.Key.Length;

    private KeyTreeLeaf GetWritable(KeyTreeLeaf leaf) => leaf.Epoch == _epoch ? leaf : leaf.Copy(_epoch);

    private KeyTreeBranch GetWritable(KeyTreeBranch branch) => branch.Epoch == _epoch ? branch : branch.Copy(_epoch);

    /// <summary>A node after a change, and the new node to its right if it was split.</summary>
    private readonly struct ChangedNode(KeyTreeNode node, KeyTreeNode? right = null)
    {
        public KeyTreeNode Node { get; } = node;

        public KeyTreeNode? Right { get; } = right;
    }
}
