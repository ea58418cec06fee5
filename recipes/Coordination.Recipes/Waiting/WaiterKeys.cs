using System.Buffers;

namespace Coordination.Recipes;

/// <summary>
/// Tells the waiters of a lock or election from other keys below its name: those of locks with longer names, and the data of its holder.
/// </summary>
internal static class WaiterKeys
{
    /// <summary>Some of etcd's clients name their key after a time or a UUID, or write the lease in decimal digits.</summary>
    private const int OtherIdLengthMin = 12;

    private static readonly SearchValues<byte> IdCharacters = SearchValues.Create("0123456789abcdefABCDEF-"u8);

    /// <summary>Returns whether a key has a lease, and is <c>ID</c>, <c>read/ID</c> or <c>write/ID</c> after the prefix.</summary>
    public static bool IsWaiter(Key prefix, KeyValue key)
    {
        var name = key.Key.Bytes.Span[prefix.Bytes.Length..];
        var id = name.StartsWith("read/"u8) || name.StartsWith("write/"u8) ? name[(name.IndexOf((byte)'/') + 1)..] : name;
        return key.Lease != LeaseId.None && !id.ContainsAnyExcept(IdCharacters)
            && (id.Length >= OtherIdLengthMin || id.SequenceEqual(new Key(key.Lease.ToString()).Bytes.Span));
    }

    /// <summary>Reads all waiters in their order. It reads the values, because etcd 3.7 returns no leases without them.</summary>
    public static async Task<(List<KeyValue> Waiters, long Revision)> ReadAsync(
        CoordinationNamespace store, Key prefix, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                List<KeyValue> waiters = [];
                var revision = 0L;
                var pages = store.KeyValues.GetPagesAsync(KeyRange.Prefix(prefix), cancellationToken: cancellationToken);
                await foreach (var page in pages.ConfigureAwait(false))
                {
                    waiters.AddRange(page.KeyValues.Where(key => IsWaiter(prefix, key)));
                    revision = page.SnapshotRevision;
                }

                return ([.. waiters.OrderBy(static key => key.CreateRevision)], revision);
            }
            catch (CompactedException)
            {
                // The revision was compacted between two pages. Start again at the current one.
            }
        }
    }
}
