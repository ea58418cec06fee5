using Coordination.Replication;
using Coordination.Replication.Watching;

namespace Coordination.Api.Watching;

/// <summary>A feed of a partition with a replica on this member.</summary>
internal sealed class LocalWatchFeed(PartitionReplica replica) : IWatchFeed
{
    private readonly WatchStream _stream = replica.Watches.OpenStream();

    /// <inheritdoc/>
    public ulong Term => replica.Term;

    /// <summary>Sets <see cref="WatchStream.Dropped"/>.</summary>
    public void OnDropped(Action dropped) => _stream.Dropped = dropped;

    /// <inheritdoc/>
    public ValueTask CreateAsync(WatchCreation creation, CancellationToken cancellation) => _stream.CreateAsync(creation, cancellation);

    /// <inheritdoc/>
    public ValueTask CancelAsync(long watchId, CancellationToken cancellation) => _stream.CancelAsync(watchId, cancellation);

    /// <inheritdoc/>
    public ValueTask RequestProgressAsync(CancellationToken cancellation) => _stream.RequestProgressAsync(cancellation);

    /// <inheritdoc/>
    public ValueTask<ReadOnlyMemory<WatchDelivery>> TakeAsync() => _stream.TakeAsync();

    /// <inheritdoc/>
    public void Dispose() => _stream.Dispose();
}
