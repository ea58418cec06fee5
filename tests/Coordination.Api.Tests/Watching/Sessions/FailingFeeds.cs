using Coordination.Api.Watching;
using Coordination.Partitioning.Maps;
using Coordination.Replication.Watching;

namespace Coordination.Api.Tests.Watching.Sessions;

/// <summary>Feeds whose requests fail. As those of replicas, they end when they are disposed.</summary>
internal sealed class FailingFeeds(IWatchFeeds feeds) : IWatchFeeds
{
    public PartitionMap Map => feeds.Map;

    public long Revision => feeds.Revision;

    public ulong GetClientTerm(ulong feedTerm) => feedTerm;

    public IWatchFeed? Open(uint partition, int failures) => new FailingFeed();

    public Task<PartitionMap> CatchUpAsync() => feeds.CatchUpAsync();

    public Task WaitForChangeAsync(CancellationToken cancellationToken) => feeds.WaitForChangeAsync(cancellationToken);

    private sealed class FailingFeed : IWatchFeed
    {
        private readonly TaskCompletionSource<ReadOnlyMemory<WatchDelivery>> _ended = new();

        public ulong Term => 1;

        public ValueTask CreateAsync(WatchCreation creation, CancellationToken cancellation) => throw new InsufficientMemoryException();

        public ValueTask CancelAsync(long watchId, CancellationToken cancellation) => throw new InsufficientMemoryException();

        public ValueTask RequestProgressAsync(CancellationToken cancellation) => throw new InsufficientMemoryException();

        public ValueTask<ReadOnlyMemory<WatchDelivery>> TakeAsync() => new(_ended.Task);

        public void Dispose() => _ended.TrySetResult(default);
    }
}
