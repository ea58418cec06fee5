namespace Coordination.Replication.Hosting;

/// <summary>
/// Gives back the space that compactions have freed in the store of a replica. RocksDB would do that only when it rewrites the files for
/// other reasons, and until then the space counts against the quota. Thread-safe.
/// </summary>
public sealed class FreedSpace
{
    private readonly Lock _gate = new();
    private readonly PartitionReplica _replica;
    private readonly DiskSpace? _disk;
    private Task _running = Task.CompletedTask;
    private long _reclaimedRevision;

    internal FreedSpace(PartitionReplica replica, DiskSpace? disk)
    {
        _replica = replica;
        _disk = disk;
    }

    /// <summary>Gets a value that indicates whether the size of the store may still include compacted history.</summary>
    public bool IsPending => _replica.View.RemovalRevision > Volatile.Read(ref _reclaimedRevision);

    /// <summary>
    /// Rewrites the store if that <see cref="IsPending"/>, as far as the disk has space. Concurrent calls share the work. Commands and
    /// reads continue in the meantime. Never fails: the store reports its own errors, and the space then stays in use.
    /// </summary>
    public async Task ReclaimAsync()
    {
        // A run that is in progress can have begun before the last compaction.
        var revision = _replica.View.RemovalRevision;
        for (var run = 0; run < 2 && revision > Volatile.Read(ref _reclaimedRevision); run++)
        {
            await RunUnlessRunningAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Like <see cref="ReclaimAsync"/>, but also without a compaction: deleted leases and users leave data, too.</summary>
    public async Task RewriteAsync() =>
        await (IsPending ? ReclaimAsync() : RunUnlessRunningAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task RunUnlessRunningAsync()
    {
        lock (_gate)
        {
            return _running = _running.IsCompleted ? Task.Run(RunAsync) : _running;
        }
    }

    private async Task RunAsync()
    {
        var revision = _replica.View.RemovalRevision;
        await _replica.CompactionFinishedAsync().ConfigureAwait(false);

        // On a full disk, the removal continues only after a rewrite has made space.
        var isRemoved = !await _replica.QueryAsync(static state => state.HasCompactionWork).ConfigureAwait(false);
        await _replica.DefragmentAsync().ConfigureAwait(false);
        _disk?.OnFreed();
        if (isRemoved)
        {
            Volatile.Write(ref _reclaimedRevision, revision);
        }
    }
}
