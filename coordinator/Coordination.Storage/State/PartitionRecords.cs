using System.Text;
using Coordination.Storage.State.RocksDb;

namespace Coordination.Storage.State;

/// <summary>
/// The rows of the state machine about the partition itself, in a <see cref="RocksDbStateStore"/>. The store does not interpret their
/// values.
/// </summary>
internal sealed class PartitionRecords(StoreRecords records)
{
    /// <summary>
    /// The store's own row for discarded keys. It is among those of the state machine, because earlier releases refuse a store with a row
    /// that they do not know.
    /// </summary>
    public const string DiscardedKey = "discarded";

    /// <summary>The store's own row for a commit that is written in parts (<see cref="CommitParts"/>).</summary>
    public const string UnfinishedKey = "unfinished";

    /// <summary>The prefix of the rows' keys.</summary>
    private static ReadOnlySpan<byte> Begin => "partition/"u8;

    /// <summary>The first key after the rows.</summary>
    private static ReadOnlySpan<byte> End => "partition0"u8;

    /// <summary>Returns the key under which a row is stored.</summary>
    public static byte[] EncodeKey(string key) => [.. Begin, .. Encoding.ASCII.GetBytes(key)];

    /// <summary>Reads one of the store's own rows; null if it does not exist.</summary>
    public byte[]? Find(string key) => records.Read(ColumnFamily.Metadata, EncodeKey(key), static row => row.ToArray());

    /// <summary>Reads the rows of the state machine.</summary>
    public IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> Load()
    {
        using var iterator = records.Iterate(ColumnFamily.Metadata, Begin, End);
        while (iterator.MoveNext())
        {
            var key = Encoding.ASCII.GetString(iterator.Key[Begin.Length..]);
            if (key != DiscardedKey)
            {
                yield return KeyValuePair.Create(key, new ReadOnlyMemory<byte>(iterator.Value.ToArray()));
            }
        }
    }

    /// <summary>Adds the changes to the batch of a commit.</summary>
    public void Add(IReadOnlyDictionary<string, ReadOnlyMemory<byte>?> rows)
    {
        foreach (var (key, row) in rows)
        {
            if (row is { } kept)
            {
                records.Put(ColumnFamily.Metadata, EncodeKey(key), kept.Span);
            }
            else
            {
                records.Delete(ColumnFamily.Metadata, EncodeKey(key));
            }
        }
    }
}
