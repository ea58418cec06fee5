using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.Replication.Hosting;
using Coordination.Server.Compaction;

namespace Coordination.Server.Keeping;

/// <summary>
/// The memory and the disk that the replicas of this member share. It keeps sums, so checking them visits no replica. Only one replica
/// makes space at a time, because a rewrite needs space itself. Thread-safe.
/// </summary>
internal sealed class SpaceBudget(PartitionHost host, NodeOptions options, ILogger<SpaceBudget> logger) : IDisposable
{
    private static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(10);

    private readonly SemaphoreSlim _round = new(1);
    private long _storesBytes;

    /// <summary>Gets the pause between the rounds of a replica, and between checks of the budget.</summary>
    public TimeSpan Interval { get; } = TimeSpan.FromTicks(Math.Clamp(
        (options.AutoCompaction.KeptWhenFull ?? TimeSpan.MaxValue).Ticks / RecentRevisions.Samples, IntervalMin.Ticks, IntervalMax.Ticks));

    /// <summary>Gets a value that indicates whether the replicas must make space, or measure their stores again.</summary>
    public bool IsShort => Read() is { Shortage: not SpaceReason.None } or { DiskShare: >= SpaceLedger.RelievedShare };

    /// <summary>Gets a value that indicates whether the disk is fuller than the memory.</summary>
    public bool IsDiskScarcer => Read() is var ledger && ledger.DiskShare > ledger.MemoryShare;

    /// <summary>Creates the account of a replica.</summary>
    public PartitionSpace Add(PartitionReplica replica) => new(replica, options, options.TimeProvider, logger);

    /// <summary>Removes the account of a replica that has stopped. Its last round must have ended.</summary>
    public void Remove(PartitionSpace space) => Interlocked.Add(ref _storesBytes, -space.SizeBytes);

    /// <summary>Runs a round of a replica (<see cref="PartitionSpace.KeepAsync"/>).</summary>
    public async Task KeepAsync(PartitionReplica replica, PartitionSpace space, bool isChosen, CancellationToken stopping)
    {
        await _round.WaitAsync(stopping);
        var before = space.SizeBytes;
        try
        {
            replica.Activity.ClearWrites();
            await space.KeepAsync(() => Read(ownBytes: before), stopping, isChosen);
        }
        catch (InvalidOperationException failure) when (replica.IsStopped || failure is ObjectDisposedException)
        {
            // The partition was dropped, a snapshot has replaced its store, or the node stops.
        }
        finally
        {
            Interlocked.Add(ref _storesBytes, space.SizeBytes - before);
            _round.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _round.Dispose();

    private SpaceLedger Read(long ownBytes = 0) =>
        host.Ledger with { OtherStoresBytes = Volatile.Read(ref _storesBytes) - ownBytes, UsableDiskBytes = host.Default.UsableDiskBytes };
}
