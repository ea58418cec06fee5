using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Partitioning;
using Coordination.Protocol.Etcd;
using Coordination.Snapshots;
using Google.Protobuf;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>
/// Marks the restored state of a configuration document. Otherwise proxies could take it for a rollback or a new document, and open what
/// later versions have protected.
/// </summary>
internal sealed class RestoredDocuments(Connection connection, RestoredStore store, PartitionLayout layout)
{
    private const string State = "state";

    /// <summary>Returns the value to restore, which is the saved one for all other keys, and for a document that has not changed.</summary>
    public async Task<ByteString?> GetValueAsync(KeyValue saved, KeyValue? current)
    {
        // An operator's reset of a protection mark has no revision. Written again, it would end the protection that came after it.
        if (saved.Key.Span.IndexOf("/.protected-"u8) >= 0 && saved.Value.Span.IndexOf("\"revision\""u8) < 0)
        {
            return current?.Value;
        }

        if (!saved.Key.Span.EndsWith("/state"u8) || FindState(saved.Value) is not { } state)
        {
            return saved.Value;
        }

        var prefix = saved.Key.ToStringUtf8()[..^State.Length];
        (var start, var end) = KeyArguments.Prefix($"{prefix}versions/");
        if (!store.Read(start, end).Any() || !await HasChangedAsync(prefix))
        {
            return saved.Value;
        }

        state["restored"] = state["last"]?.DeepClone() ?? 0;
        return ByteString.CopyFromUtf8(state.ToJsonString());
    }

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

    private async Task<bool> HasChangedAsync(string prefix)
    {
        (var start, var end) = KeyArguments.Prefix(prefix);
        return await layout.Split(start, end).ToAsyncEnumerable().SelectMany(slice => slice.JoinAsync(connection, store))
            .AnyAsync(static key => key.Saved?.Value != key.Current?.Value);
    }
}
