using Coordination.Partitioning.Maps;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Watching;

/// <summary>What a session knows of partitions. Thread-safe.</summary>
internal interface IWatchFeeds
{
    /// <summary>Gets the latest known partition map. It can be outdated.</summary>
    PartitionMap Map { get; }

    /// <summary>Gets the current revision of partition 0 on this member.</summary>
    long Revision { get; }

    /// <summary>Returns the term that clients see in the responses of a feed.</summary>
    ulong GetClientTerm(ulong feedTerm);

    /// <summary>Opens a feed of a partition; returns null if no member with a replica is known.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="failures">The number of earlier feeds that ended. Each time, another member is used.</param>
    IWatchFeed? Open(uint partition, int failures);

    /// <inheritdoc cref="PartitionMaps.CatchUpAsync"/>
    Task<PartitionMap> CatchUpAsync();

    /// <summary>Waits until the partition map has changed, but only for a short time, because replicas can be ahead of the map.</summary>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    Task WaitForChangeAsync(CancellationToken cancellationToken);
}
