namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>
/// An inner node of <see cref="KeyTree"/>: its children in order, none of them empty. The separator of a child is always its first key,
/// so a branch never keeps the name of a removed key in memory.
/// </summary>
internal sealed class KeyTreeBranch(long epoch) : KeyTreeNode(epoch)
{
    private readonly KeyTreeNode[] _children = new KeyTreeNode[Capacity];
    private readonly byte[][] _separators = new byte[Capacity][];

    /// <summary>Gets the children in key order.</summary>
    public ReadOnlySpan<KeyTreeNode> Children => _children.AsSpan(0, Count);

    public override byte[] FirstKey => _separators[0];

    /// <summary>Returns the child that contains <paramref name="key"/>, if the index does.</summary>
    public int ChildOf(ReadOnlySpan<byte> key)
    {
        var low = 1;
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_separators[middle].AsSpan().SequenceCompareTo(key) <= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }

    /// <summary>Returns the number of existing keys below the children before <paramref name="child"/>.</summary>
    public long LiveBefore(int child)
    {
        long live = 0;
        for (var i = 0; i < child; i++)
        {
            live += _children[i].Live;
        }

        return live;
    }

    public void Insert(int place, KeyTreeNode child)
    {
        Invariant.Check(Count < Capacity, $"A branch holds {Capacity} children and cannot take another.");
        Array.Copy(_children, place, _children, place + 1, Count - place);
        Array.Copy(_separators, place, _separators, place + 1, Count - place);
        SetChild(place, child);
        Count++;
        Live += child.Live;
        LiveSince = Math.Max(LiveSince, child.LiveSince);
    }

    /// <summary>Replaces a child.</summary>
    public void SetChild(int place, KeyTreeNode child) => (_children[place], _separators[place]) = (child, child.FirstKey);

    public void RemoveAt(int place)
    {
        Count--;
        Array.Copy(_children, place + 1, _children, place, Count - place);
        Array.Copy(_separators, place + 1, _separators, place, Count - place);
        _children[Count] = null!;
        _separators[Count] = null!;
    }

    /// <summary>Recomputes the number of existing keys.</summary>
    public void Recount() => Live = LiveBefore(Count);

    /// <summary>Changes the number of existing keys by <paramref name="difference"/>, at a revision.</summary>
    public void AdjustLive(long difference, long revision)
    {
        Live += difference;
        LiveSince = Math.Max(LiveSince, revision);
    }

    /// <summary>Creates a copy that the writer can change during <paramref name="epoch"/>.</summary>
    public KeyTreeBranch Copy(long epoch)
    {
        var copy = new KeyTreeBranch(epoch) { Count = Count, Live = Live, LiveSince = LiveSince };
        Array.Copy(_children, copy._children, Count);
        Array.Copy(_separators, copy._separators, Count);
        return copy;
    }

    /// <summary>Moves the children from <paramref name="place"/> on to a new branch.</summary>
    public KeyTreeBranch SplitAt(int place)
    {
        var right = new KeyTreeBranch(Epoch);
        for (var i = place; i < Count; i++)
        {
            right.Insert(right.Count, _children[i]);
        }

        Live -= right.Live;
        Array.Clear(_children, place, Count - place);
        Array.Clear(_separators, place, Count - place);
        Count = place;
        return right;
    }

    /// <summary>Appends all children of the branch to the right.</summary>
    public void Append(KeyTreeBranch right)
    {
        for (var i = 0; i < right.Count; i++)
        {
            Insert(Count, right._children[i]);
        }
    }
}
