using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Requests;
using Coordination.Partitioning.Leases;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Coordination.StateMachine.Store;
using Google.Protobuf;

namespace Coordination.Api.Etcd;

/// <summary>
/// Decides by the keys of leases who may use them, as etcd does: only users who may read all keys of all leases can list them, and only
/// users who may write all keys of a lease can revoke it. <see cref="LeaseHolders"/> decides about renewals. Thread-safe.
/// </summary>
internal sealed class LeaseAccess(LocalPartition partition, PartitionMaps maps, PartitionStores stores, LeaseHolders holders)
{
    /// <summary>All possible keys. Users who may use all of them need no look at the leases.</summary>
    private static readonly KeyRange All = KeyRange.Between([0], null);

    /// <summary>Checks that the caller may read the keys of a lease.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller may not, or must sign in.</exception>
    public static void CheckRead(IReadOnlyList<ByteString> keys, Caller caller)
    {
        if (keys.Count > 0 && caller.FindReadRefusal(All) is not null
            && keys.Select(key => caller.FindReadRefusal(KeyRange.OfKey(key.Span))).FirstOrDefault(static found => found is not null)
                is { } refusal)
        {
            throw EtcdErrors.Refuse(refusal);
        }
    }

    /// <summary>Lists the leases, if the caller may.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller may not, or must sign in.</exception>
    public async ValueTask<(IReadOnlyList<StoredLease> Leases, long Revision)> ListAsync(Caller caller)
    {
        var readsAll = caller.FindReadRefusal(All) is null;
        var (leases, isAllowed, revision) = await partition.ListAsync(static state => state.MeasureLeases(), state =>
        {
            // The check ends at the first key that the caller may not read, and copies none.
            var all = state.Leases;
            var canRead = readsAll || all.All(lease => state.FindLeaseKeys(lease.Id)!.All(key => CanRead(caller, key)));
            return (all, canRead, state.View.Revision);
        }).ConfigureAwait(false);
        Require(isAllowed);
        foreach (var lease in readsAll ? [] : leases)
        {
            var keys = await ReadElsewhereAsync(lease.Id, lease.Partitions).ConfigureAwait(false);
            Require(keys.All(key => CanRead(caller, key.Span)));
        }

        return (leases, revision);
    }

    /// <summary>Checks that the caller may renew a lease.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller may not.</exception>
    public async ValueTask CheckRenewalAsync(long id, Caller caller)
    {
        // Skip the check of the keys for the lease's owner, because it waits for pending writes.
        if (caller.User is { } user && !caller.CanWrite(All) && !IsOwner(id, user))
        {
            Require(await holders.CanRenewAsync(id, user).ConfigureAwait(false));
        }
    }

    /// <summary>Checks that the caller may delete the keys that a lease has outside of the first partition, which checks its own.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller may not.</exception>
    public async ValueTask CheckRevocationAsync(long id, Caller caller)
    {
        if (!caller.CanWrite(All))
        {
            ForeignLeases.Check(partition.Replica, caller.User, id);
            var elsewhere = await partition.QueryAsync(state => state.FindLeasePartitions(id)).ConfigureAwait(false);
            var checks = FindStores(elsewhere ?? default).Select(store => CanWriteKeysAsync(store, id, caller));
            Require(Array.TrueForAll(await Task.WhenAll(checks).ConfigureAwait(false), static isAllowed => isAllowed));
        }
    }

    /// <summary>Returns the keys that a lease has in other partitions than the first.</summary>
    public async ValueTask<IReadOnlyList<ByteString>> ReadElsewhereAsync(long id, PartitionSet partitions)
    {
        if (partitions.IsEmpty)
        {
            return [];
        }

        var reading = FindStores(partitions).Select(store => store.ReadLeaseKeysAsync(id).AsTask());
        return [.. (await Task.WhenAll(reading).ConfigureAwait(false)).SelectMany(static part => part)];
    }

    private bool IsOwner(long id, string user) =>
        partition.Replica.FindLeaseOwner(id) is { } owner && partition.Replica.View.Access.FindApplication(user)?.Name == owner;

    private IEnumerable<IPartitionStore> FindStores(PartitionSet partitions) => partitions.IsEmpty
        ? []
        : partitions.Ids.Select(maps.Current.Find).OfType<PartitionEntry>().Where(static entry => entry.IsRouted).Select(stores.For);

    /// <summary>Copies no keys of a local replica, because they may not fit into the memory for clients.</summary>
    private async Task<bool> CanWriteKeysAsync(IPartitionStore store, long id, Caller caller)
    {
        if (store is not LocalPartition local)
        {
            return (await store.ReadLeaseKeysAsync(id).ConfigureAwait(false)).All(key => CanWrite(caller, key.Span));
        }

        await local.ReadAsync().ConfigureAwait(false);
        var rules = partition.Replica.View.Access;
        return await local.QueryAsync(state => state.CanWriteAllLeaseKeys(id, rules, caller.User!)).ConfigureAwait(false);
    }

    private static bool CanRead(Caller caller, ReadOnlySpan<byte> key) => caller.FindReadRefusal(KeyRange.OfKey(key)) is null;

    private static bool CanWrite(Caller caller, ReadOnlySpan<byte> key) => caller.CanWrite(KeyRange.OfKey(key));

    private static void Require(bool isAllowed)
    {
        if (!isAllowed)
        {
            throw EtcdErrors.Refuse(EtcdErrors.PermissionDenied);
        }
    }
}
