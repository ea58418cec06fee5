using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Ctl.Overview;

/// <summary>Finds the names below a prefix, such as the documents below <c>config/</c>, with one small read for each.</summary>
internal static class RecipeNames
{
    public static async Task<IReadOnlyList<string>> FindAsync(Connection connection, string prefix)
    {
        List<string> names = [];
        (var start, var end) = KeyArguments.Prefix(prefix);
        while (true)
        {
            var request = new RangeRequest { Key = start, RangeEnd = end, Limit = 1, KeysOnly = true };
            var next = await connection.CallAsync((server, call) => server.KeyValues.RangeAsync(request, call));
            if (next.Kvs.Count == 0)
            {
                return names;
            }

            var name = next.Kvs[0].Key.ToStringUtf8()[prefix.Length..].Split('/')[0];
            names.Add(name);
            var keys = ByteString.CopyFromUtf8($"{prefix}{name}/");
            var after = KeyArguments.EndOf(keys);

            // A key without a further part is before the keys of its name.
            start = after.Span.SequenceCompareTo(next.Kvs[0].Key.Span) > 0 ? after : ByteString.CopyFrom([.. next.Kvs[0].Key.Span, 0]);
        }
    }
}
