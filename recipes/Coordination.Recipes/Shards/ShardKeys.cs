using System.Globalization;
using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>Writes and reads the keys of a sharded service. They are below its election, so the same grant permits them.</summary>
/// <param name="election">The full name of the service, with <c>elections/</c>.</param>
internal sealed class ShardKeys(string election)
{
    /// <summary>No such key ends with a bare lease id, so tools do not list the replicas as a queue.</summary>
    private const string ReplicaPrefix = "replica-";

    private const string Folder = ShardNames.Folder;

    public Key Prefix { get; } = election + Folder;

    /// <summary>Returns the name of an election, with <c>*</c> for the number if it is that of a shard.</summary>
    public static string HideShard(Key name)
    {
        var text = name.ToString();
        return text.LastIndexOf(Folder, StringComparison.Ordinal) is >= 0 and var start ? $"{text[..start]}{Folder}*" : text;
    }

    public static Value Write(ReplicaDocument replica) => JsonSerializer.SerializeToUtf8Bytes(replica, RecipesJson.Default.ReplicaDocument);

    public Key ReplicaOf(LeaseId lease) => Prefix.Append($"{ReplicaPrefix}{lease}");

    public Key ElectionOf(int shard) => Prefix.Append(shard.ToString(CultureInfo.InvariantCulture));

    /// <summary>Reads the keys below <see cref="Prefix"/>, and ignores those that are neither replicas nor candidates.</summary>
    public ShardView Read(IEnumerable<KeyValue> keys)
    {
        List<(LeaseId Lease, ReplicaDocument Document)> replicas = [];
        List<(int Shard, LeaseId Lease)> candidates = [];
        foreach (var key in keys.Where(static key => key.Lease != LeaseId.None).OrderBy(static key => key.CreateRevision))
        {
            var name = key.Key.Bytes.Span[Prefix.Bytes.Length..];
            var slash = name.IndexOf((byte)'/');
            if (slash < 0 && key.Key == ReplicaOf(key.Lease))
            {
                replicas.Add((key.Lease, ReadReplica(key.Value)));
            }
            else if (slash > 0 && WaiterKeys.IsWaiterName(name[(slash + 1)..])
                && int.TryParse(name[..slash], NumberStyles.None, CultureInfo.InvariantCulture, out var shard))
            {
                candidates.Add((shard, key.Lease));
            }
        }

        return new ShardView(replicas, candidates.ToLookup(static one => one.Shard, static one => one.Lease));
    }

    /// <summary>An unreadable replica may have any number of shards. It gets 0, which no other replica agrees with.</summary>
    private static ReplicaDocument ReadReplica(Value value)
    {
        try
        {
            return JsonSerializer.Deserialize(value.Bytes.Span, RecipesJson.Default.ReplicaDocument) ?? new(0);
        }
        catch (JsonException)
        {
            return new(0);
        }
    }
}
