using Coordination.Replication.Snapshots;
using Coordination.Storage.State;

namespace Coordination.Replication.Hosting;

/// <summary>Rewrites the stores of a node without deleted data.</summary>
internal static class StoreDefragmentation
{
    /// <summary>
    /// Defragments the store of each partition, after the history that is being removed from it is gone. The stores in the shared database
    /// are rewritten together.
    /// </summary>
    public static async Task RunAsync(IReadOnlyList<HostedPartition> partitions, RocksDbDirectories stores)
    {
        var byKind = partitions.ToLookup(
            static hosted => hosted.Loop.Store is RocksDbStateStore { IsShared: true });
        foreach (var separate in byKind[false])
        {
            await UnlessDroppedAsync(separate, separate.Replica.CompactionFinishedAsync).ConfigureAwait(false);
            await UnlessDroppedAsync(separate, separate.Replica.DefragmentAsync).ConfigureAwait(false);
        }

        if (byKind[true].Any())
        {
            await Task.WhenAll(byKind[true].Select(static shared => UnlessDroppedAsync(shared, shared.Replica.CompactionFinishedAsync)))
                .ConfigureAwait(false);
            await ThreadPoolScheduler.Instance.RunAsync(stores.Shared.Defragment).ConfigureAwait(false);
        }
    }

    private static async Task UnlessDroppedAsync(HostedPartition hosted, Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (InvalidOperationException) when (hosted.Replica.IsStopped && hosted.Replica.Partition != 0)
        {
            // The partition was dropped in the meantime, and its store is deleted.
        }
    }
}
