using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Watching;

/// <summary>
/// The watched ranges, to find those that contain a key. It is a search tree by start, then end. Every node has the greatest end in its
/// subtree, so that a search skips subtrees that end before the key. Random priorities keep it balanced (a treap, Seidel and Aragon 1996).
/// Only the hub's turn uses it.
/// </summary>
internal sealed class RangeTree
{
    private Node? _root;
    private uint _random = 2463534242;

    /// <summary>Returns the node of a range. Adds it if it does not exist.</summary>
    public WatchedRange FindOrAdd(KeyRange range)
    {
        var node = _root;
        while (node is not null)
        {
            var order = Compare(range, node.Watched.Range);
            if (order == 0)
            {
                return node.Watched;
            }

            node = order < 0 ? node.Left : node.Right;
        }

        var added = new Node(new WatchedRange(range), NextRandom());
        _root = Insert(_root, added);
        return added.Watched;
    }

    public void Remove(KeyRange range) => _root = Remove(_root, range);

    /// <summary>Returns whether any range contains the key.</summary>
    public bool Covers(ReadOnlySpan<byte> key) => Covers(_root, key);

    /// <inheritdoc cref="WatcherIndex.Touch"/>
    public void Touch(ReadOnlySpan<byte[]> keys, List<TouchedRange> touched) => Touch(_root, keys, 0, touched);

    private static bool Covers(Node? node, ReadOnlySpan<byte> key)
    {
        while (node is not null && node.ReachesBeyond(key))
        {
            if (Covers(node.Left, key))
            {
                return true;
            }

            if (key.SequenceCompareTo(node.Watched.Range.Start) < 0)
            {
                return false;
            }

            if (node.Watched.Range.Contains(key))
            {
                return true;
            }

            node = node.Right;
        }

        return false;
    }

    /// <summary>Visits each node at most once. The keys before <paramref name="start"/> are before all ranges of the subtree.</summary>
    private static void Touch(Node? node, ReadOnlySpan<byte[]> keys, int start, List<TouchedRange> touched)
    {
        while (node is not null && start < keys.Length && node.ReachesBeyond(keys[start]))
        {
            Touch(node.Left, keys, start, touched);
            var range = node.Watched.Range;
            start = SkipWhile(keys, start, range, static (range, key) => key.AsSpan().SequenceCompareTo(range.Start) < 0);
            var end = SkipWhile(keys, start, range, static (range, key) => range.Contains(key));
            if (end > start)
            {
                touched.Add(new TouchedRange(node.Watched, start, end));
            }

            node = node.Right;
        }
    }

    /// <summary>Returns the position of the first key that does not meet a condition, by binary search.</summary>
    private static int SkipWhile(ReadOnlySpan<byte[]> keys, int start, KeyRange range, Func<KeyRange, byte[], bool> condition)
    {
        for (var end = keys.Length; start < end;)
        {
            var middle = (start + end) / 2;
            (start, end) = condition(range, keys[middle]) ? (middle + 1, end) : (start, middle);
        }

        return start;
    }

    private static Node Insert(Node? node, Node added)
    {
        if (node is null)
        {
            return added;
        }

        if (Compare(added.Watched.Range, node.Watched.Range) < 0)
        {
            node.Left = Insert(node.Left, added);
            node = node.Left.Priority > node.Priority ? RotateRight(node, node.Left) : node;
        }
        else
        {
            node.Right = Insert(node.Right, added);
            node = node.Right.Priority > node.Priority ? RotateLeft(node, node.Right) : node;
        }

        node.Update();
        return node;
    }

    private static Node? Remove(Node? node, KeyRange range)
    {
        if (node is null)
        {
            return null;
        }

        var order = Compare(range, node.Watched.Range);
        if (order == 0)
        {
            return Merge(node.Left, node.Right);
        }

        if (order < 0)
        {
            node.Left = Remove(node.Left, range);
        }
        else
        {
            node.Right = Remove(node.Right, range);
        }

        node.Update();
        return node;
    }

    private static Node? Merge(Node? left, Node? right)
    {
        if (left is null || right is null)
        {
            return left ?? right;
        }

        if (left.Priority > right.Priority)
        {
            left.Right = Merge(left.Right, right);
            left.Update();
            return left;
        }

        right.Left = Merge(left, right.Left);
        right.Update();
        return right;
    }

    private static Node RotateRight(Node node, Node top)
    {
        node.Left = top.Right;
        top.Right = node;
        node.Update();
        return top;
    }

    private static Node RotateLeft(Node node, Node top)
    {
        node.Right = top.Left;
        top.Left = node;
        node.Update();
        return top;
    }

    private static int Compare(KeyRange left, KeyRange right)
    {
        var order = left.Start.AsSpan().SequenceCompareTo(right.Start);
        return order != 0 ? order : CompareEnds(left.End, right.End);
    }

    /// <summary>Compares ends of ranges. A range without an end is greater than all others.</summary>
    private static int CompareEnds(byte[]? left, byte[]? right) =>
        left is null || right is null
            ? (left is null ? 1 : 0) - (right is null ? 1 : 0)
            : left.AsSpan().SequenceCompareTo(right);

    /// <summary>Marsaglia's xorshift generator. The quality is sufficient, because clients do not know the sequence.</summary>
    private uint NextRandom()
    {
        _random ^= _random << 13;
        _random ^= _random >> 17;
        _random ^= _random << 5;
        return _random;
    }

    private sealed class Node(WatchedRange watched, uint priority)
    {
        private byte[]? _furthestEnd = watched.Range.End;

        public WatchedRange Watched { get; } = watched;

        public uint Priority { get; } = priority;

        public Node? Left { get; set; }

        public Node? Right { get; set; }

        /// <summary>Returns whether a range in the subtree ends after the key.</summary>
        public bool ReachesBeyond(ReadOnlySpan<byte> key) => _furthestEnd is null || key.SequenceCompareTo(_furthestEnd) < 0;

        public void Update() => _furthestEnd = Further(Further(Watched.Range.End, Left), Right);

        private static byte[]? Further(byte[]? end, Node? child) =>
            child is null || CompareEnds(end, child._furthestEnd) >= 0 ? end : child._furthestEnd;
    }
}
