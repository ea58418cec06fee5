using Coordination.Partitioning.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.Partitioning.Leases;

/// <summary>
/// Decides who may renew a lease, and attach keys to it from another partition. Processes share leases, so a holder is any user who may
/// write at least one of its keys. Keys that others attach cannot change that. Thread-safe.
/// </summary>
/// <remarks>
/// Local replicas are read without a quorum, and a refusal is confirmed with linearizable reads. A partition that does not answer causes
/// no refusal, because the lease can also hold locks in healthy partitions.
/// </remarks>
internal sealed class LeaseHolders(
    ILocalPartition home, PartitionMaps maps, PartitionStores stores, AccessControl access, TimeProvider time)
{
    private static readonly KeyRange All = KeyRange.Between([0], null);

    /// <summary>The time for which a check waits for another partition.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    /// <summary>The kinds of keys that a lease has, for a user.</summary>
    [Flags]
    private enum Keys
    {
        None = 0,
        Own = 1,
        Foreign = 2,
        Unknown = 4,
    }

    /// <summary>Returns whether a user may renew a lease. Every user may renew one without keys in partition 0.</summary>
    public async ValueTask<bool> CanRenewAsync(long lease, string user)
    {
        var (keys, others) = await FindAtHomeAsync(lease, user).ConfigureAwait(false);
        return keys != Keys.Foreign
            || await FindElsewhereAsync(lease, user, others, isLinearizable: false).ConfigureAwait(false) is not (Keys.None or Keys.Foreign)
            || await ConfirmAsync(lease, user).ConfigureAwait(false) != Keys.Foreign;
    }

    /// <summary>Checks that a user may attach keys in a partition to a lease. The partition itself sees only its own keys.</summary>
    /// <exception cref="RefusedException">The lease has only keys of others.</exception>
    public async ValueTask CheckAttachAsync(long lease, string user, uint partition)
    {
        if (access.Rules.CanWrite(user, All))
        {
            return;
        }

        var (keys, others) = await FindAtHomeAsync(lease, user).ConfigureAwait(false);
        if (keys != Keys.Own
            && IsForeign(keys | await FindElsewhereAsync(lease, user, others.Without(partition), false).ConfigureAwait(false))
            && IsForeign(await ConfirmAsync(lease, user).ConfigureAwait(false)))
        {
            throw new RefusedException(Refusals.PermissionDenied);
        }
    }

    private static bool IsForeign(Keys keys) => (keys & ~Keys.Unknown) == Keys.Foreign;

    private static Keys ToKeys(bool? canWriteAny) => canWriteAny is { } isOwn ? (isOwn ? Keys.Own : Keys.Foreign) : Keys.None;

    private async Task<Keys> ConfirmAsync(long lease, string user)
    {
        await home.ReadAsync().ConfigureAwait(false);
        var (keys, others) = await FindAtHomeAsync(lease, user).ConfigureAwait(false);
        return keys | await FindElsewhereAsync(lease, user, others, isLinearizable: true).ConfigureAwait(false);
    }

    private Task<(Keys Keys, PartitionSet Others)> FindAtHomeAsync(long lease, string user) => home.QueryAsync(
        state => (ToKeys(state.CanWriteAnyLeaseKey(lease, access.Rules, user)), state.FindLeasePartitions(lease) ?? default));

    /// <summary>Reads the partitions in parallel, until one has a key of the user.</summary>
    private async ValueTask<Keys> FindElsewhereAsync(long lease, string user, PartitionSet partitions, bool isLinearizable)
    {
        var keys = Keys.None;
        var reads = partitions.Ids.Select(maps.Current.Find).OfType<PartitionEntry>()
            .Select(entry => FindAsync(lease, user, entry, isLinearizable));
        await foreach (var read in Task.WhenEach(reads).ConfigureAwait(false))
        {
            keys |= await read.ConfigureAwait(false);
            if (keys.HasFlag(Keys.Own))
            {
                break;
            }
        }

        return keys;
    }

    private async Task<Keys> FindAsync(long lease, string user, PartitionEntry entry, bool isLinearizable)
    {
        if (!entry.IsRouted)
        {
            // Its keys are moving.
            return Keys.Unknown;
        }

        try
        {
            if (stores.FindLocal(entry.Id) is not { } local)
            {
                var keys = await stores.For(entry).ReadLeaseKeysAsync(lease).AsTask().WaitAsync(Patience, time).ConfigureAwait(false);
                return ToKeys(keys.Count == 0 ? null : keys.Any(key => access.Rules.CanWrite(user, KeyRange.OfKey(key.Span))));
            }

            if (isLinearizable)
            {
                // Without a quorum, the local state is the best answer.
                Task read = local.Replica.ReadAsync().AsTask();
                await read.WaitAsync(Patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return ToKeys(await local.QueryAsync(state => state.CanWriteAnyLeaseKey(lease, access.Rules, user)).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is RefusedException or TimeoutException)
        {
            return Keys.Unknown;
        }
    }
}
