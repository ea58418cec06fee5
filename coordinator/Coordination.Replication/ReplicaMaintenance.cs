using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Snapshots;
using Coordination.Storage.Files;
using Coordination.Storage.State;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication;

/// <summary>
/// The maintenance of a replica: making its state durable, cutting the log, and on the leader revoking expired leases and storing the
/// remaining time of the others. Only the replica's loop uses it, except for background work, which any thread can start.
/// </summary>
internal sealed class ReplicaMaintenance(ReplicaStorage storage, PartitionReplicaOptions options, ILogger logger)
{
    /// <summary>The size of the entries that a witness removes at a time.</summary>
    private const long WitnessCutBytes = 1L << 20;

    /// <summary>The minimum size of a flush, however many partitions share the memory.</summary>
    private const long FlushBytesMin = 4L << 20;

    /// <summary>The factor by which a flush may take longer than a write of the log, because it writes much more.</summary>
    private const int FlushTimeFactor = 10;

    private readonly BackgroundWork _background = new(options.Scheduler);
    private readonly List<TaskCompletionSource> _compactionWaiters = [];
    private readonly LeaseProposals _leases = new(storage.Partition, options);
    private readonly DiskWait _flushWait = new();
    private volatile bool _isFlushing;
    private bool _isLimited;
    private bool _hasSavedSpace;
    private ulong _durableIndex;
    private ulong _flushedIndex;
    private long _flushedBytes;
    private long _flushedStoredBytes;
    private ulong _cutIndex;

    /// <summary>Runs an action in the loop's next pass.</summary>
    public required Action<Action> Call { get; init; }

    /// <summary>Gets the entries that the log keeps for members that receive a snapshot.</summary>
    public SnapshotRetention Retention { get; } = new(options);

    /// <summary>Gets the entries for those members that no longer fit into the log.</summary>
    public Backlogs Backlogs => field ??= new(storage.Partition.Value, storage.CreateTemporaryFile, RunAndWakeAsync, options, logger);

    /// <summary>Gets the callback that stops the replica with a failure.</summary>
    public required Action<Exception> Fail { get; init; }

    /// <summary>Gets how long the current flush has waited, scaled to a write of the log. Thread-safe.</summary>
    public TimeSpan FlushWaited => _flushWait.Elapsed / FlushTimeFactor;

    /// <summary>Gets a value that indicates whether a flush is running. Thread-safe.</summary>
    public bool IsFlushing => _isFlushing;

    /// <summary>Gets the memory of the log after the last pass. Thread-safe.</summary>
    public long LogBytes { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Runs blocking work outside the loop.</summary>
    public Task RunInBackgroundAsync(Action work) => _background.RunAsync(work);

    /// <summary>Copies the store outside the loop. Partition 0 does not wait for other copies, because it uses hard links.</summary>
    public Task<ulong> CopyInBackgroundAsync(Func<ulong> copy) => _background.RunAsync(copy, isCopy: storage.Partition.Value != 0);

    /// <summary>Waits for background work.</summary>
    public Task FinishAsync() => _background.FinishAsync();

    /// <summary>Waits until no compaction is running.</summary>
    public Task CompactedAsync()
    {
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _compactionWaiters.Add(finished);
        return finished.Task;
    }

    /// <summary>Removes a part of the compacted history, only one in each pass, so that new input is not delayed.</summary>
    public void RemoveHistory(Applier applier)
    {
        if (applier.State.HasCompactionWork && options.Disk?.CanRemoveHistory != false)
        {
            applier.Compact(options.CompactionSliceChanges);
            Call(static () => { });
        }
        else if (_compactionWaiters.Count > 0)
        {
            foreach (var waiter in _compactionWaiters)
            {
                waiter.TrySetResult();
            }

            _compactionWaiters.Clear();
        }
    }

    /// <summary>Fails the calls that wait for a compaction when the replica stops.</summary>
    public void Stop()
    {
        Backlogs.Close();
        foreach (var waiter in _compactionWaiters)
        {
            waiter.TrySetException(new ReplicaStoppedException());
        }

        _compactionWaiters.Clear();
    }

    /// <summary>
    /// Starts a flush of the state when enough entries have been applied, and cuts the log after it. Keeps values that were read in memory.
    /// </summary>
    public void AfterPass(RaftNode node, Applier applier)
    {
        applier.State.KeepReadValues();
        var applied = applier.State.AppliedIndex;
        var flushBytes = options.MemoryShare is { } share
            ? Math.Min(options.FlushBytes, Math.Max(share(), FlushBytesMin))
            : options.FlushBytes;
        var unflushed = applier.AppliedBytes - _flushedBytes;
        if (options.Disk is { IsScarce: true })
        {
            // The tombstones of a large deletion get their own table. The next rewrite can then free older ones without copying them.
            unflushed = Math.Max(unflushed, applier.StoredBytes - _flushedStoredBytes);
            flushBytes = Math.Min(flushBytes, FlushBytesMin);
        }

        var isDue = applied - _flushedIndex >= (ulong)options.FlushEntries || unflushed >= flushBytes;
        if (isDue)
        {
            StartFlush(applier);
        }

        var savesSpace = options.Disk is { } disk && (node.Membership.Voters.Count == 1 ? disk.IsScarce : disk.State != DiskState.Free);
        if ((_durableIndex > _cutIndex || (savesSpace && !_hasSavedSpace)) && !options.IsWitness)
        {
            _hasSavedSpace = savesSpace;
            Cut(node, applied, keepsEntries: !savesSpace);
        }

        LogBytes = node.LogBytes;
    }

    /// <summary>Called repeatedly while this log takes too much of the shared memory, or keeps an old segment on disk.</summary>
    /// <param name="node">The core.</param>
    /// <param name="applier">The applier.</param>
    /// <param name="isUrgent">Whether to remove entries that followers still lack. They then need a snapshot.</param>
    public void ShrinkLog(RaftNode node, Applier applier, bool isUrgent)
    {
        var status = node.GetStatus();
        var target = new LogIndex(_durableIndex);
        if (!isUrgent)
        {
            target = status.Peers.Select(static peer => peer.Match).Where(match => match >= status.SnapshotIndex)
                .Aggregate(Retention.Limit(status, target), LogIndex.Min);
        }

        if (target > status.SnapshotIndex)
        {
            Cut(node, target);
        }

        // A flush does not help a log whose entries are mostly durable already, or not committed.
        var isUseful = _flushedIndex > _durableIndex || _durableIndex == 0 || applier.AppliedBytes - _flushedBytes >= status.LogBytes / 4;
        if (isUseful && applier.State.AppliedIndex > _durableIndex && options.Disk?.CanRemoveHistory != false)
        {
            StartFlush(applier);
        }
    }

    /// <summary>
    /// Called repeatedly while this replica keeps the oldest segment of a log that is too large. One call flushes the state, and the next
    /// one cuts the log, so that followers have time to get the entries.
    /// </summary>
    public void ReleaseLog(RaftNode node, Applier applier)
    {
        var status = node.GetStatus();
        var durable = new LogIndex(_durableIndex);

        // If the oldest entries of a witness are not released, a member has been down for long. They would keep all later segments.
        var target = !options.IsWitness ? Retention.Limit(status, durable)
            : node.Released > status.SnapshotIndex ? LogIndex.Min(durable, node.Released)
            : durable;
        if (target > status.SnapshotIndex)
        {
            Cut(node, target);
        }
        else if (applier.State.AppliedIndex > _durableIndex && options.Disk?.CanRemoveHistory != false)
        {
            StartFlush(applier);
        }
    }

    /// <summary>
    /// Called with each tick. On a witness, removes the entries that all members with a state machine have, and others only if the log is
    /// too large.
    /// </summary>
    public void OnTick(RaftNode node)
    {
        Backlogs.OnTick();
        if (!options.IsWitness || _durableIndex <= _cutIndex)
        {
            return;
        }

        var status = node.GetStatus();

        // A log can exceed its share while the other partitions do not use theirs.
        var share = options.WitnessLogBytesMax / (options.CountPartitions?.Invoke() ?? 1);
        var isLimited = status.LogBytes > share && _durableIndex > node.Released.Value
            && (options.SumLogBytes?.Invoke() ?? status.LogBytes) > options.WitnessLogBytesMax;
        if (isLimited && !_isLimited)
        {
            ReplicaLog.WitnessLogLimited(logger, storage.Partition.Value, status.LogBytes >> 20);
        }

        // Reported again only after the other members had the whole log.
        _isLimited = isLimited || (_isLimited && _durableIndex > node.Released.Value);
        var target = isLimited ? _durableIndex : Math.Min(_durableIndex, node.Released.Value);
        var isWorth = status.LogBytes >= WitnessCutBytes || target >= _cutIndex + (ulong)options.FlushEntries;
        if (isWorth && target > status.SnapshotIndex.Value)
        {
            _cutIndex = target;
            Cut(node, new LogIndex(target));
        }
    }

    /// <summary>Called on the leader after one or more ticks. Proposes revocations and checkpoints of leases.</summary>
    public void OnLeadersTick(RaftNode node, Applier applier, long tick, int ticksPassed)
    {
        applier.Leases.OnTick(node.ConfirmedRound, node.Committed.Value, applier.State.AppliedIndex);
        Retention.Tick = tick;

        // A group with leases must not sleep, since they expire.
        node.StaysAwake = !applier.Leases.IsEmpty;
        _leases.OnTick(node, applier, tick, ticksPassed);
    }

    private void StartFlush(Applier applier)
    {
        if (!_isFlushing)
        {
            _isFlushing = true;
            _flushedIndex = applier.State.AppliedIndex;
            (_flushedBytes, _flushedStoredBytes) = (applier.AppliedBytes, applier.StoredBytes);
            _ = FlushAsync().OrFailAsync(Fail);
        }
    }

    private Task RunAndWakeAsync(Action work)
    {
        var running = _background.RunAsync(work);
        _ = WakeAfterAsync(running).OrFailAsync(Fail);
        return running;
    }

    /// <summary>A pass takes its calls after its messages, so the call asks for a further pass.</summary>
    private async Task WakeAfterAsync(Task running)
    {
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Call(() => Call(static () => { }));
    }

    private ulong Flush(IDurableStateStore store)
    {
        _flushWait.Begin();
        try
        {
            return store.Flush();
        }
        finally
        {
            _flushWait.End();
        }
    }

    private async Task FlushAsync()
    {
        var store = storage.Store;
        try
        {
            var durable = await _background.RunAsync(() => Flush(store)).ConfigureAwait(false);
            Call(() =>
            {
                _isFlushing = false;
                if (ReferenceEquals(store, storage.Store))
                {
                    _durableIndex = durable;
                }
            });
        }
        catch (IOException) when (!ReferenceEquals(store, storage.Store))
        {
            // A snapshot has replaced the store and its files.
            Call(() => _isFlushing = false);
        }
        catch (DiskFullException full) when (!store.Failed.IsCompleted)
        {
            // The store did not begin. The log has everything, and the next flush can succeed.
            ReplicaLog.FlushPostponed(logger, storage.Partition.Value, full.Message);
            Call(() => _isFlushing = false);
        }
        catch (IOException failure)
        {
            // The replica cannot continue if its state cannot be written.
            Fail(failure);
        }
    }

    /// <param name="node">The core.</param>
    /// <param name="applied">The last applied entry.</param>
    /// <param name="keepsEntries">Whether to keep entries for slow followers. Otherwise they need a snapshot.</param>
    private void Cut(RaftNode node, ulong applied, bool keepsEntries)
    {
        var kept = keepsEntries ? applied - Math.Min(applied, (ulong)options.CatchUpEntries) : applied;
        var status = node.GetStatus();
        var target = Retention.Limit(status, new LogIndex(_durableIndex), new LogIndex(kept)).Value;
        _cutIndex = _durableIndex;
        if (target > status.SnapshotIndex.Value)
        {
            Cut(node, new LogIndex(target));
        }
    }

    private void Cut(RaftNode node, LogIndex target)
    {
        Backlogs.BeforeCut(node, target, options.IsWitness ? [] : Retention.FindNeeds(node.GetStatus(), new LogIndex(_durableIndex)));
        var snapshot = node.DescribeSnapshot(target);
        node.Compact(snapshot.Index);
        storage.Committer.Compact(storage.Partition, snapshot);
        storage.Committer.Purge();
    }
}
