namespace Coordination.Recipes;

/// <summary>Separates the waiters of a lock or election from other keys below its name, such as nested locks and holder data.</summary>
internal static class WaiterKeys
{
    /// <summary>The suffix of a lock's delay marker.</summary>
    public const string DelaySuffix = ".delay";

    /// <summary>Leaves data below the name on the server. It reads the values, because etcd 3.7 returns no leases without them.</summary>
    public static readonly ReadOptions Leased = new() { LeasedOnly = true };

    /// <summary>
    /// Returns whether a key has a lease, and is <c>ID</c>, <c>read/ID</c> or <c>write/ID</c> after the prefix. Any id counts, because
    /// etcd's clients choose their own.
    /// </summary>
    public static bool IsWaiter(Key prefix, KeyValue key) =>
        key.Lease != LeaseId.None && IsWaiterName(key.Key.Bytes.Span[prefix.Bytes.Length..]);

    /// <summary>Returns whether the part of a key after the prefix is that of a waiter.</summary>
    public static bool IsWaiterName(ReadOnlySpan<byte> name)
    {
        var id = name.StartsWith("read/"u8) || name.StartsWith("write/"u8) ? name[(name.IndexOf((byte)'/') + 1)..] : name;
        return !id.Contains((byte)'/') && !id.EndsWith(new Key(DelaySuffix).Bytes.Span);
    }

    /// <summary>Reads all waiters in their order.</summary>
    public static async Task<(List<KeyValue> Waiters, long Revision)> ReadAsync(
        CoordinationNamespace store, Key prefix, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                List<KeyValue> waiters = [];
                var revision = 0L;
                var pages = store.KeyValues.GetPagesAsync(KeyRange.Prefix(prefix), Leased, cancellationToken: cancellationToken);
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
