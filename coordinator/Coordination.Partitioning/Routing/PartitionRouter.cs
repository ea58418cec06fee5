using Coordination.Partitioning.Access;
using Coordination.Partitioning.Leases;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Partitioning.Routing;

/// <summary>
/// Sends each request to the partition that has its keys. Requests for keys that are moving to another partition wait. A lease is
/// registered in a partition before a key there is attached to it. Thread-safe.
/// </summary>
/// <remarks>
/// A partition rejects requests for keys of other partitions, without effect, so the router can retry them with a newer map. Requests that
/// span partitions are rejected, except for ranges at the current revision, which are merged (docs/operations/partitions.md).
/// </remarks>
internal sealed class PartitionRouter
{
    private static readonly TimeSpan AccessRetryDelay = TimeSpan.FromMilliseconds(5);

    private readonly PartitionMaps _maps;
    private readonly PartitionStores _stores;
    private readonly SharedLeases _leases;
    private readonly LeaseHolders _holders;
    private readonly TimeSpan _requestTimeout;
    private readonly TimeProvider _time;

    public PartitionRouter(
        PartitionMaps maps, PartitionStores stores, SharedLeases leases, LeaseHolders holders, EtcdServiceOptions options,
        TimeProvider time)
    {
        _maps = maps;
        _stores = stores;
        _leases = leases;
        _holders = holders;
        _requestTimeout = options.RequestTimeout;
        _time = time;
    }

    /// <summary>Reads a range, of several partitions if it has to.</summary>
    public ValueTask<RangeResponse> RangeAsync(RangeRequest request, ICaller caller) => RouteAsync(
        request, caller, static (self, map, request, who) => Split(map, request.Key, request.RangeEnd) switch
        {
            [] => self._stores.Default.RangeAsync(request, who),
            [var only] => self._stores.For(only.Partition).RangeAsync(request, who),
            var slices when request.Revision > 0 => throw new RefusedException(Refusals.SpansPartitions(
                "a range at a revision", slices.Select(static slice => slice.Partition.Id).Distinct())),
            var slices => MergedRange.ReadAsync(self._stores, slices, request, who),
        });

    /// <summary>Writes a key.</summary>
    public ValueTask<PutResponse> PutAsync(PutRequest request, ICaller caller) => RouteAsync(
        request, caller, static (self, map, request, who) =>
        {
            var owner = map.OwnerOf(request.Key.Span);
            return request.Lease == 0 || map.IsSingle
                ? self._stores.For(owner).PutAsync(request, who)
                : self.SharedAsync(owner, [request.Lease], request, who, static (store, request, who) => store.PutAsync(request, who));
        });

    /// <summary>Deletes a range. All of it must belong to one partition.</summary>
    public ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, ICaller caller) => RouteAsync(
        request, caller, static (self, map, request, who) => Split(map, request.Key, request.RangeEnd) switch
        {
            [] => self._stores.Default.DeleteRangeAsync(request, who),
            [var only] => self._stores.For(only.Partition).DeleteRangeAsync(request, who),
            var slices => throw new RefusedException(Refusals.SpansPartitions(
                "a deletion", slices.Select(static slice => slice.Partition.Id).Distinct())),
        });

    /// <summary>Runs a transaction. All of its keys must belong to one partition.</summary>
    public ValueTask<TxnResponse> TxnAsync(TxnRequest request, ICaller caller) => RouteAsync(
        request, caller, static (self, map, request, who) =>
        {
            if (map.IsSingle)
            {
                return self._stores.Default.TxnAsync(request, who);
            }

            var scope = TxnTarget.Of(request, map);
            return scope.Leases.Count == 0
                ? self._stores.For(scope.Partition).TxnAsync(request, who)
                : self.SharedAsync(
                    scope.Partition, scope.Leases, request, who, static (store, request, who) => store.TxnAsync(request, who));
        });

    /// <summary>
    /// Runs writes of different keys as one transaction, without protobuf messages. Unless a replica of this member serves all the keys, it
    /// returns null without effect, and the caller uses <see cref="TxnAsync"/>.
    /// </summary>
    public ValueTask<TxnResult?> TryWriteAsync(KeyWrites writes, ICaller caller) => RouteAsync(
        writes, caller, static (self, map, writes, who) =>
        {
            if (map.IsSingle)
            {
                return TryWriteAsync(self._stores.Default, writes, who);
            }

            var (owner, leases) = (map.OwnerOf(writes.Items[0].Key.Span), new HashSet<long>(writes.Count));
            foreach (var write in writes.Items)
            {
                _ = write.Lease != 0 && leases.Add(write.Lease);
                if (map.OwnerOf(write.Key.Span).Id != owner.Id)
                {
                    return default;
                }
            }

            return self._stores.For(owner) is ILocalPartition ? self.SharedAsync(owner, leases, writes, who, TryWriteAsync) : default;
        });

    private static ValueTask<TxnResult?> TryWriteAsync(IPartitionStore store, KeyWrites writes, CommandCaller? caller) =>
        store is ILocalPartition local ? local.TryWriteAsync(writes, caller) : default;

    /// <summary>
    /// Splits a range by partition. An empty result stands for the default partition, which saves the search while it is the only one.
    /// </summary>
    private static IReadOnlyList<PartitionSlice> Split(PartitionMap map, ByteString key, ByteString rangeEnd) =>
        map.IsSingle ? [] : map.Split(KeyRange.FromRequest(key.Span, rangeEnd.Span));

    private async ValueTask<TResponse> RouteAsync<TRequest, TResponse>(
        TRequest request, ICaller caller, Func<PartitionRouter, PartitionMap, TRequest, CommandCaller?, ValueTask<TResponse>> route)
    {
        var began = _time.GetTimestamp();
        var hasCaughtUp = false;
        while (true)
        {
            var map = _maps.Current;
            var who = caller.Identify();
            try
            {
                return await route(this, map, request, who).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Refusal == Refusals.WrongPartition)
            {
                await AwaitChangeAsync(map, _requestTimeout - _time.GetElapsedTime(began)).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (Refusals.IsSpanning(refusal.Refusal) && !hasCaughtUp)
            {
                // The client may have just joined or dropped a partition through another member.
                hasCaughtUp = true;
                if ((await _maps.CatchUpAsync().ConfigureAwait(false)).Version == map.Version)
                {
                    throw;
                }
            }
            catch (RefusedException refusal) when (
                refusal.Refusal == Refusals.AccessChanged && _time.GetElapsedTime(began) < _requestTimeout)
            {
                // This member or the partition gets the last change of users and roles in a moment.
                await Task.Delay(AccessRetryDelay, _time).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits for the next map: the request was rejected without effect because its keys are moving.</summary>
    private async Task AwaitChangeAsync(PartitionMap map, TimeSpan patience)
    {
        if (patience <= TimeSpan.Zero)
        {
            throw new RefusedException(Refusals.WrongPartition);
        }

        using var enough = new CancellationTokenSource(patience, _time);
        try
        {
            await _maps.WaitForChangeAsync(map, enough.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException(Refusals.WrongPartition);
        }
        catch (InvalidOperationException)
        {
            // The replica's word for having stopped.
            throw new RefusedException(Refusals.Stopped);
        }
    }

    /// <summary>A request that attaches keys to leases, in a cluster with several partitions.</summary>
    private async ValueTask<TResponse> SharedAsync<TRequest, TResponse>(
        PartitionEntry owner, IReadOnlyCollection<long> wanted, TRequest request, CommandCaller? who,
        Func<IPartitionStore, TRequest, CommandCaller?, ValueTask<TResponse>> call)
    {
        if (who is { User.Length: > 0 })
        {
            foreach (var lease in wanted)
            {
                await _holders.CheckAttachAsync(lease, who.User, owner.Id).ConfigureAwait(false);
            }
        }

        var store = _stores.For(owner);
        try
        {
            return await call(store, request, who).ConfigureAwait(false);
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.LeaseNotFound && owner.Id != 0)
        {
            // As a rule it has not been shared with the partition yet.
            foreach (var lease in wanted)
            {
                await _leases.ShareAsync(lease, owner.Id, store).ConfigureAwait(false);
            }

            return await call(store, request, who).ConfigureAwait(false);
        }
    }
}
