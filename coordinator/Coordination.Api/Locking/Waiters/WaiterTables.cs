using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Stores;
using Coordination.Recipes;
using Coordination.Replication.Waiting;
using Coordination.StateMachine.Mvcc.Index;
using Key = Coordination.Client.Key;

namespace Coordination.Api.Locking.Waiters;

/// <summary>The waiter tables of all replicas on this member, for lock streams and for calls that wait. Thread-safe.</summary>
internal sealed class WaiterTables(PartitionMaps maps, PartitionStores stores) : ILocalQueues
{
    private static readonly Func<ReadOnlySpan<byte>, bool> IsWaiterName = WaiterKeys.IsWaiterName;

    public static QueueRules Describe(ReadOnlySpan<byte> queue, int permits, bool countsAllKeys, ReadOnlyMemory<byte> marker = default) =>
        new(KeyRange.OfPrefix(queue), permits, countsAllKeys ? null : IsWaiterName, marker);

    public bool IsInOnePartition(TableWaiter waiter) => FindPartition(waiter) is not null;

    /// <summary>Returns the table for a waiter's keys; null unless this member has a replica of them that keeps up.</summary>
    public WaiterTable? Find(TableWaiter waiter) =>
        FindPartition(waiter) is { } partition && stores.FindReplica(partition) is { LacksEntries: false } replica ? replica.Waiters : null;

    /// <inheritdoc/>
    public async Task<bool> WaitForTurnAsync(OwnedKey waiter, Key queue, bool countsAllKeys, CancellationToken cancellationToken) =>
        await WaitAsync(waiter, Describe(queue.Bytes.Span, permits: 1, countsAllKeys), cancellationToken).ConfigureAwait(false)
            is { HasTurn: true };

    /// <summary>Waits until a key is deleted or has no lease, or no table serves it.</summary>
    public Task WaitForRemovalAsync(OwnedKey holder, CancellationToken cancellationToken) =>
        WaitAsync(holder, queue: null, cancellationToken);

    private uint? FindPartition(TableWaiter waiter)
    {
        var map = maps.Current;
        var owner = map.OwnerOf(waiter.Key.Span).Id;
        return map.IsSingle || waiter.Queue is not { } queue
            || (map.Split(queue.Keys) is [var only] && only.Partition.Id == owner
                && (queue.DelayMarker.IsEmpty || map.OwnerOf(queue.DelayMarker.Span).Id == owner))
            ? owner
            : null;
    }

    private async Task<WaiterState?> WaitAsync(OwnedKey owned, QueueRules? queue, CancellationToken cancellationToken)
    {
        var waiter = new AwaitedWaiter(owned.Key.Bytes) { Queue = queue, Token = owned.Revision, Revision = owned.Revision };
        try
        {
            while (waiter.ResetAsync() is var woken && Find(waiter) is { } table && table.Check(waiter, out var found))
            {
                if (found is { } state && (state.HasTurn || state.Key.CreateRevision != owned.Revision || state.Key.Lease == 0))
                {
                    return state;
                }

                await woken.WaitAsync(cancellationToken).ConfigureAwait(false);
            }

            return null;
        }
        finally
        {
            waiter.Table?.Remove(waiter);
        }
    }

    private sealed class AwaitedWaiter(ReadOnlyMemory<byte> key) : TableWaiter(key)
    {
        private volatile TaskCompletionSource? _woken;

        /// <summary>Returns a task that completes with the next wake-up.</summary>
        public Task ResetAsync() => (_woken = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        public override void Wake() => _woken?.TrySetResult();
    }
}
