using Coordination.Client;
using Coordination.Partitioning.Memory;

namespace Coordination.Api.V2;

/// <summary>
/// Builds the tree below a directory from its keys. Add them in their order, in which the attributes of a directory precede its children.
/// Use each instance once.
/// </summary>
/// <param name="directory">The path of the directory.</param>
/// <param name="isRecursive">Whether the tree has more than the direct children.</param>
internal sealed class NodeListing(string directory, bool isRecursive)
{
    private const int NodeBytes = 200;

    private readonly Dictionary<string, Node?> _found = new(StringComparer.Ordinal) { [directory] = new Node(directory) };
    private KeyValue? _value;

    /// <summary>Adds the next key.</summary>
    public void Add(KeyValue stored)
    {
        var (path, kind) = NodePath.Read(stored.Key);
        var value = kind == NodeKey.Attributes && _value?.Key == path ? _value : null;
        if (value is null)
        {
            FlushValue();
        }

        _value = kind == NodeKey.Value ? stored : null;
        if (kind == NodeKey.Attributes)
        {
            Add(new StoredNode(path, value, stored));
        }
        else if (kind == NodeKey.Mark)
        {
            // A directory with a mark but no attributes has expired. The keys below it are not listed.
            _found.TryAdd(path, null);
        }
    }

    /// <summary>Returns the key at which reading continues. Without recursion, the keys below a child are skipped.</summary>
    public Key FindNext(Key last)
    {
        var path = NodePath.Read(last).Path;
        var child = isRecursive ? null : NodePath.ParentsOf(path).FirstOrDefault(part => NodePath.ParentOf(part) == directory);
        if (child is null)
        {
            return last.Next();
        }

        FlushValue();
        return NodePath.ChildrenOf(child).End;
    }

    /// <summary>Returns the children of the directory.</summary>
    public List<Node> Complete()
    {
        FlushValue();
        return _found[directory]!.Children;
    }

    private void FlushValue()
    {
        if (_value is { } value)
        {
            _value = null;
            Add(new StoredNode(value.Key.ToString(), value, null));
        }
    }

    private void Add(StoredNode stored)
    {
        if (!stored.Exists || NodePath.IsTooDeep(stored.Path) || NodePath.Clean(stored.Path) != stored.Path
            || NodePath.IsHidden(stored.Path, directory))
        {
            return;
        }

        var parent = NodePath.ParentOf(stored.Path);
        var node = stored.ToNode();
        if (FindDirectory(parent, node) is { } siblings && _found.TryAdd(stored.Path, node.IsDirectory ? node : null)
            && (isRecursive || parent == directory))
        {
            siblings.Children.Add(node);
        }
    }

    /// <summary>
    /// Returns a directory. Creates it if only a key below it is in the store, as the v3 API leaves it. Returns null if it is a file.
    /// </summary>
    private Node? FindDirectory(string path, Node first)
    {
        if (_found.TryGetValue(path, out var known))
        {
            return known;
        }

        // Each level has its own copy of the path.
        CallMemory.Current?.Take(NodeBytes + (sizeof(char) * path.Length));
        var parent = NodePath.ParentOf(path);
        if (FindDirectory(parent, first) is not { } siblings)
        {
            return null;
        }

        var created = new Node(path) { IsDirectory = true, CreatedIndex = first.CreatedIndex, ModifiedIndex = first.CreatedIndex };
        _found.Add(path, created);
        if (isRecursive || parent == directory)
        {
            siblings.Children.Add(created);
        }

        return created;
    }
}
