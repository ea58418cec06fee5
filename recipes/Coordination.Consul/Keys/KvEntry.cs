using System.Text.Json;

namespace Coordination.Consul;

/// <summary>An entry of Consul's KV store. An index of 0 stands for the revision of a write that is not committed yet.</summary>
internal sealed record KvEntry(string Key, Value Value, KvAttributes Attributes, long CreateIndex, long ModifyIndex)
{
    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["LockIndex"] = Attributes.LockIndex,
            ["Key"] = Key,
            ["Flags"] = Attributes.Flags,
            ["Value"] = Value.Bytes.IsEmpty ? null : JsonValue.Create(Value.Bytes, ConsulJson.Default.ReadOnlyMemoryByte),
            ["CreateIndex"] = CreateIndex,
            ["ModifyIndex"] = ModifyIndex,
        };
        if (Attributes.Session is { } session)
        {
            json["Session"] = session;
        }

        return json;
    }
}

/// <summary>What an entry has besides its value.</summary>
/// <param name="Flags">A number for the client.</param>
/// <param name="LockIndex">How often the entry was locked.</param>
/// <param name="Session">The session that holds the lock; null for none.</param>
internal sealed record KvAttributes(ulong Flags = 0, long LockIndex = 0, string? Session = null)
{
    public static readonly KvAttributes None = new();

    public Value ToValue() => JsonSerializer.SerializeToUtf8Bytes(this, ConsulJson.Default.KvAttributes);
}
