using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Coordination.Proxy;
using Coordination.Recipes;
using Coordination.Snapshots;
using Google.Protobuf;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>
/// Marks the restored state of a document that has had access rules. Otherwise proxies could take it for a rollback or a new document, and
/// open what later versions have protected.
/// </summary>
internal sealed partial class ProtectedDocuments(Connection connection, RestoredStore store, PartitionLayout layout)
{
    /// <summary>Returns the value to restore, which is the saved one for all other keys, and for a document that has not changed.</summary>
    public async Task<ByteString> GetValueAsync(KeyValue saved)
    {
        if (!saved.Key.Span.EndsWith("/state"u8) || StateKey().Match(saved.Key.ToStringUtf8()) is not { Success: true } key
            || FindState(saved.Value) is not { } state || !await HasMarkAsync(key.Groups["root"].Value, key.Groups["name"].Value)
            || !await HasChangedAsync(key.Groups["keys"].Value))
        {
            return saved.Value;
        }

        state["restored"] = state["last"]?.DeepClone() ?? 0;
        return ByteString.CopyFromUtf8(state.ToJsonString());
    }

    [GeneratedRegex("^(?<keys>(?<root>.*?)(?:config/)?(?<name>[^/]+)/)state$", RegexOptions.NonBacktracking)]
    private static partial Regex StateKey();

    private static JsonObject? FindState(ByteString value)
    {
        try
        {
            return JsonNode.Parse(value.Span) is JsonObject state && state.ContainsKey("current") ? state : null;
        }
        catch (Exception unreadable) when (unreadable is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private async Task<bool> HasMarkAsync(string root, string name)
    {
        var mark = new RangeRequest { Key = ByteString.CopyFromUtf8(ProtectionMark.KeyOf(root + ServiceRegistry.PrefixDefault, name)) };
        try
        {
            return (await connection.CallAsync((server, call) => server.KeyValues.RangeAsync(mark, call))).Count > 0;
        }
        catch (Grpc.Core.RpcException denied) when (denied.StatusCode == Grpc.Core.StatusCode.PermissionDenied)
        {
            // The mark may exist.
            return true;
        }
    }

    private async Task<bool> HasChangedAsync(string prefix)
    {
        (var start, var end) = KeyArguments.Prefix(prefix);
        return await layout.Split(start, end).ToAsyncEnumerable().SelectMany(slice => slice.JoinAsync(connection, store))
            .AnyAsync(static key => key.Saved?.Value != key.Current?.Value);
    }
}
