using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>Opens feeds of partitions: of the replica on this member, or through another member that has one.</summary>
internal sealed class WatchFeeds(PartitionHost host, PartitionMaps maps, PartitionStores stores, PeerWatches peers, TimeProvider time)
    : IWatchFeeds
{
    /// <summary>The maximum time between two attempts to find a feed for the same keys.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc/>
    public PartitionMap Map => maps.Current;

    /// <inheritdoc/>
    public long Revision => host.Default.View.Revision;

    /// <inheritdoc/>
    public ulong GetClientTerm(ulong feedTerm) => stores.Term.Of(feedTerm);

    /// <inheritdoc/>
    public IWatchFeed? Open(uint partition, int failures)
    {
        if (stores.FindReplica(partition) is { } replica)
        {
            return new LocalWatchFeed(replica);
        }

        ulong[] others = maps.Current.Find(partition) is { } entry ? [.. entry.Servers.Where(id => id != host.MemberId)] : [];
        return others.Length == 0 ? null : peers.Open(partition, others[failures % others.Length], failures / others.Length);
    }

    /// <inheritdoc/>
    public Task<PartitionMap> CatchUpAsync() => maps.CatchUpAsync();

    /// <inheritdoc/>
    public async Task WaitForChangeAsync(CancellationToken cancellationToken)
    {
        using var due = new CancellationTokenSource(RetryInterval, time);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, due.Token);
        try
        {
            await maps.WaitForChangeAsync(maps.Current, limited.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The interval is over.
        }
    }
}
