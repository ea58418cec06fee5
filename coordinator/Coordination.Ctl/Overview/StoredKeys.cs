using Coordination.Client;
using Coordination.Ctl.Access;
using Coordination.Ctl.CommandLine;
using Coordination.Recipes;

namespace Coordination.Ctl.Overview;

/// <summary>Reads the keys of jobs, locks and elections.</summary>
internal static class StoredKeys
{
    private const int SearchedKeysMax = 50_000;
    private const int OtherQueuesMax = 200;

    private static readonly string[] UsualPrefixes = [ShortNames.Locks, ShortNames.Elections];

    public static async Task<IReadOnlyList<StoredKey>> ReadAsync(Invocation invocation, string prefix) =>
        ToStored(await invocation.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix)));

    /// <summary>Reads the keys with a prefix, or those of them that the user may read.</summary>
    public static async Task<IReadOnlyList<StoredKey>> ReadPermittedAsync(Invocation invocation, string prefix)
    {
        try
        {
            return await ReadAsync(invocation, prefix);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            var own = ReadablePrefixes.Below(prefix, await OwnPermissions.ListReadablePrefixesAsync(invocation.Connection));
            if (own.Count == 0)
            {
                throw;
            }

            await Console.Error.WriteLineAsync("Warning: this list has only the names that the user may read");
            return [.. (await Task.WhenAll(own.Select(one => ReadAsync(invocation, one)))).SelectMany(static keys => keys)];
        }
    }

    /// <summary>Reads the locks or the elections whose names do not begin with the usual prefixes, as far as the limits allow.</summary>
    public static async Task<IReadOnlyList<StoredKey>> ReadOtherQueuesAsync(Invocation invocation, bool elections)
    {
        var search = new RangeOptions { Read = WaiterKeys.Leased with { KeysOnly = true }, Limit = SearchedKeysMax };
        RangeResult found;
        try
        {
            found = await invocation.Client.KeyValues.GetRangeAsync(KeyRange.All, search);
        }
        catch (RequestRefusedException)
        {
            // The user may read only some prefixes.
            return [];
        }

        var names = Waiter.Group(ToStored(found), hasProposals: false).Select(static queue => queue[0].Queue)
            .Where(static name => !UsualPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))).ToList();
        if (found.HasMore || names.Count > OtherQueuesMax)
        {
            await Console.Error.WriteLineAsync("Warning: the store has too many keys to search them all; name a prefix to see the rest");
        }

        List<StoredKey> keys = [];
        foreach (var name in names.Take(OtherQueuesMax))
        {
            // From NAME.holders/ to the end of NAME/.
            var range = KeyRange.Between($"{name}.", $"{name}0");
            var queue = ToStored(await invocation.Client.KeyValues.GetRangeAsync(range, new RangeOptions { Read = WaiterKeys.Leased }));
            var waiters = Waiter.Group(queue, hasProposals: true).FirstOrDefault(waiters => waiters[0].Queue == name) ?? [];
            if (waiters.Any(static waiter => waiter.Describing is not null || !HolderDocument.IsOfLock(waiter.Key.Value)) == elections)
            {
                keys.AddRange(waiters.Select(static waiter => waiter.Key));
                keys.AddRange(queue.Where(key => elections && key.Name.StartsWith($"{name}.", StringComparison.Ordinal)));
            }
        }

        return [.. keys.DistinctBy(static key => key.Name)];
    }

    private static List<StoredKey> ToStored(RangeResult range) =>
    [
        .. range.KeyValues.Select(static key => new StoredKey(
            key.Key.ToString(), key.Value.Bytes.ToArray(), key.Lease.Value, key.CreateRevision, key.ModRevision)),
    ];
}
