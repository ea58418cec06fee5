using Coordination.Client;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using KeyRange = Coordination.Client.KeyRange;

namespace Coordination.Api.V2;

/// <summary>
/// Converts permissions between v2 and v3. v2 has patterns, such as <c>/a/b</c> or <c>/a/*</c>, and v3 has ranges of keys. Ranges without a
/// pattern are not shown.
/// </summary>
internal static class PathPattern
{
    private const char Any = '*';

    /// <summary>Returns the permission for a pattern.</summary>
    /// <param name="pattern">The pattern.</param>
    /// <param name="type">Whether it is to read, to write, or both.</param>
    /// <param name="prefix">The prefix of the keys that the v2 API has.</param>
    public static Permission ToPermission(string pattern, Permission.Types.Type type, string prefix)
    {
        var range = pattern.EndsWith(Any) ? KeyRange.Prefix(prefix + pattern[..^1]) : NodePath.NodeOf(prefix + pattern);
        return new Permission
        {
            PermType = type,
            Key = ByteString.CopyFrom(range.Start.Bytes.Span),
            RangeEnd = ByteString.CopyFrom(range.End.Bytes.Span),
        };
    }

    /// <summary>Returns the pattern for a permission; null if v2 cannot express it.</summary>
    public static string? Find(Permission permission, string prefix)
    {
        var start = permission.Key.ToStringUtf8();
        Key end = permission.RangeEnd.Memory;
        return !start.StartsWith(prefix + NodePath.Root, StringComparison.Ordinal) ? null
            : end == KeyRange.Prefix(start).End ? start[prefix.Length..] + Any
            : end == NodePath.NodeOf(start).End ? start[prefix.Length..]
            : null;
    }
}
