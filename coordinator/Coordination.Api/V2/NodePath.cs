using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>
/// Paths of nodes, such as <c>/services/web</c>, and the keys at which the store has them: the value under the path itself, the attributes
/// under the path and a zero byte, and the mark of a directory that expires under the path and two zero bytes. They are next to each other,
/// so one range has them, and one permission covers them.
/// </summary>
internal static class NodePath
{
    public const string Root = "/";

    /// <summary>The maximum depth of a path. Work grows quadratically with the depth.</summary>
    public const int DepthMax = 256;

    private const string HiddenMark = "/_";

    public static bool IsTooDeep(string path) => path.AsSpan().Count('/') > DepthMax;

    /// <summary>Returns the parent directories of a path from the top, without the root.</summary>
    public static IEnumerable<string> ParentsOf(string path)
    {
        for (var end = path.IndexOf('/', 1); end > 0; end = path.IndexOf('/', end + 1))
        {
            yield return path[..end];
        }
    }

    /// <summary>Returns the directory that a path is in.</summary>
    public static string ParentOf(string path) => path.LastIndexOf('/') is > 0 and var end ? path[..end] : Root;

    public static string Join(string directory, string name) => Start(directory) + name;

    /// <summary>Returns the path without empty parts and without <c>.</c> and <c>..</c>.</summary>
    public static string Clean(string path)
    {
        List<string> parts = [];
        foreach (var part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == ".." && parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
            else if (part is not ("." or ".."))
            {
                parts.Add(part);
            }
        }

        return Root + string.Join('/', parts);
    }

    public static bool IsBelow(string path, string directory) =>
        path.Length > Start(directory).Length && path.StartsWith(Start(directory), StringComparison.Ordinal);

    /// <summary>Returns whether a path is below any of the given directories.</summary>
    public static bool IsBelowAny(string path, HashSet<string> directories) =>
        directories.Count > 0 && ParentsOf(path).Take(DepthMax).Any(directories.Contains);

    /// <summary>Returns whether a part of the path below the directory begins with an underscore. Listings leave such nodes out.</summary>
    public static bool IsHidden(string path, string directory) =>
        path.IndexOf(HiddenMark, Start(directory).Length - 1, StringComparison.Ordinal) >= 0;

    /// <summary>Returns the key of a node's attributes.</summary>
    public static Key AttributesOf(string path) => path + '\0';

    /// <summary>
    /// Returns the key of the mark that a directory expires. It has no lease, so it is left when the directory has expired, and shows that
    /// the children are to be removed.
    /// </summary>
    public static Key MarkOf(string path) => path + "\0\0";

    /// <summary>Returns the range of a node's own keys, without its children.</summary>
    public static KeyRange NodeOf(string path) => KeyRange.Between(path, path + "\0\0\0");

    /// <summary>Returns the range of everything below a directory.</summary>
    public static KeyRange ChildrenOf(string directory) => KeyRange.Prefix(Start(directory));

    /// <summary>Splits a key of the store into the path of the node, and what the key has.</summary>
    public static (string Path, NodeKey Kind) Read(Key key)
    {
        var path = key.ToString();
        return path.EndsWith("\0\0", StringComparison.Ordinal) ? (path[..^2], NodeKey.Mark)
            : path.EndsWith('\0') ? (path[..^1], NodeKey.Attributes)
            : (path, NodeKey.Value);
    }

    private static string Start(string directory) => directory == Root ? Root : directory + '/';
}
