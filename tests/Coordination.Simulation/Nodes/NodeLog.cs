using Coordination.Raft;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Events;
using Coordination.Simulation.Worlds;
using Coordination.Storage.Wal;

namespace Coordination.Simulation.Nodes;

/// <summary>
/// The write-ahead log of one start of a node with its group commit. Like the production thread, it collects requests of all partitions,
/// writes them as one batch, syncs it, and acknowledges them in order. All operations are also reported to the node's
/// <see cref="WalModel"/>. If it throws, the node must stop.
/// </summary>
internal sealed class NodeLog(WorldServices world, Machine node, WriteAheadLog log, WalModel model)
{
    /// <summary>The factor by which a slow disk is slower.</summary>
    public const int SlowFactor = 100;

    private readonly Queue<Batch> _unsynced = new();
    private readonly Stack<Batch> _pool = new();
    private Batch _buffered = new();
    private bool _writeScheduled;
    private bool _writeWaits;
    private long _lastSyncTime;
    private ulong _written;
    private long _waitingSince;

    /// <summary>Gets the duration of the current sync so far; 0 without one.</summary>
    public long Waited => _unsynced.Count == 0 ? 0 : world.Now - _waitingSince;

    /// <summary>Gets the duration of the last scheduled sync.</summary>
    public long LastSyncDuration { get; private set; }

    /// <summary>Buffers a replica's request.</summary>
    public void Append(ILogClient replica, PersistRequest request)
    {
        model.OnBuffered(new WalOperation(replica.Partition, replica.Record, request, null, false));
        using (AllocationFaults.Enter())
        {
            log.Append(replica.PartitionId, request);
        }

        _buffered.Requests.Add((replica, request.Sequence));
        _buffered.MustSync |= request.MustSync;
        ScheduleWrite();
    }

    /// <summary>Buffers the compaction of a replica's log.</summary>
    public void Compact(ILogClient replica, SnapshotMetadata snapshot)
    {
        model.OnBuffered(new WalOperation(replica.Partition, replica.Record, null, snapshot, false));
        using (AllocationFaults.Enter())
        {
            log.Compact(replica.PartitionId, snapshot);
        }

        ScheduleWrite();
    }

    /// <summary>Buffers the creation of a partition.</summary>
    public void Create(int partition, ReplicaRecord replica, SnapshotMetadata start, HardState hardState = default)
    {
        model.OnBuffered(new WalOperation(partition, replica, null, start, true, hardState));
        log.CreatePartition(new PartitionId((uint)partition), start, hardState);
    }

    /// <summary>Buffers the removal of a partition.</summary>
    public void Drop(int partition, ReplicaRecord replica)
    {
        model.OnBuffered(new WalOperation(partition, replica, null, null, false));
        log.DropPartition(new PartitionId((uint)partition));
    }

    /// <summary>Buffers the data that a starting replica must write before it runs.</summary>
    public void Restore(int partition, ReplicaRecord replica, PersistRequest request)
    {
        model.OnBuffered(new WalOperation(partition, replica, request, null, false));
        log.Append(new PartitionId((uint)partition), request);
    }

    /// <summary>Called when the next batch is due.</summary>
    public void OnWrite()
    {
        _writeScheduled = false;
        if (!model.HasBuffered)
        {
            return;
        }

        if (_unsynced.Count >= world.Options.BatchesInFlight)
        {
            _writeWaits = true;
            return;
        }

        var batch = Write();
        if (!batch.MustSync && _unsynced.Count == 0)
        {
            Complete(batch);
            return;
        }

        _waitingSince = _unsynced.Count == 0 ? world.Now : _waitingSince;
        _unsynced.Enqueue(batch);
        _lastSyncTime = Math.Max(_lastSyncTime, world.Now + SyncDelay());
        world.Schedule(_lastSyncTime - world.Now, EventKind.SyncBatch, node.Index, -1, node.Incarnation, null, batch.Number);
    }

    /// <summary>Called when the sync of a batch has completed.</summary>
    public void OnSync(ulong batch)
    {
        if (node.HasHungDisk)
        {
            world.Schedule(node.TickPeriod, EventKind.SyncBatch, node.Index, -1, node.Incarnation, null, batch);
        }
        else if (_unsynced.TryPeek(out var first) && first.Number <= batch)
        {
            LastSyncDuration = Waited;
            Sync();
            if (world.HostRandom.Chance(100))
            {
                Purge();
            }
        }
    }

    /// <summary>Writes and syncs everything now, for the rare cases in which the host must wait for its disk.</summary>
    public void Flush()
    {
        if (model.HasBuffered)
        {
            _unsynced.Enqueue(Write());
        }

        if (_unsynced.Count > 0)
        {
            Sync();
        }
    }

    /// <summary>Returns the partitions that must be compacted so that a long log can become shorter.</summary>
    public IReadOnlyList<PartitionId> FindPinning() => log.GetStatus().Segments > 4 ? log.PinningOldestSegment() : [];

    /// <summary>Deletes the segments that no partition needs.</summary>
    public void Purge()
    {
        // This takes no simulated time, so it would complete the syncs that a partial failure delays.
        if (world.Options.WatchesHealth && (node.HasHungDisk || node.SyncLag > 0))
        {
            return;
        }

        // The log would write and sync the buffered records before it deletes segments. The host does it instead, so that the model is
        // informed.
        while (model.HasBuffered)
        {
            Flush();
        }

        using var scope = AllocationFaults.Enter();
        log.Purge();
    }

    private Batch Write()
    {
        var batch = _buffered;
        batch.Number = ++_written;
        _buffered = _pool.TryPop(out var free) ? free : new Batch();
        model.OnWriting();
        using (AllocationFaults.Enter())
        {
            log.WriteBatch();
        }

        if (world.Trace is { } trace)
        {
            trace.Add(world.Now, $"n{node.Index} log writes batch {batch.Number} with {batch.Requests.Count} requests");
        }

        return batch;
    }

    private void Sync()
    {
        using (AllocationFaults.Enter())
        {
            log.Sync();
        }

        model.OnSynced();
        world.Trace?.Add(world.Now, $"n{node.Index} log synced up to batch {_written}");
        while (_unsynced.TryDequeue(out var batch))
        {
            Complete(batch);
        }

        if (_writeWaits)
        {
            _writeWaits = false;
            ScheduleWrite();
        }
    }

    private void Complete(Batch batch)
    {
        foreach (var (replica, sequence) in batch.Requests)
        {
            replica.DurableSequence = sequence;
        }

        foreach (var (replica, sequence) in batch.Requests)
        {
            if (replica.DurableSequence == sequence)
            {
                using var scope = AllocationFaults.Enter();
                replica.OnPersisted(sequence);
            }
        }

        batch.Requests.Clear();
        batch.MustSync = false;
        _pool.Push(batch);
    }

    private void ScheduleWrite()
    {
        if (!_writeScheduled)
        {
            _writeScheduled = true;
            world.Schedule(1 + world.HostRandom.Next(world.Options.BatchDelay), EventKind.WriteBatch, node.Index, -1, node.Incarnation);
        }
    }

    private long SyncDelay()
    {
        long delay = 1 + world.HostRandom.Next(world.Options.SyncDelay) + node.SyncLag;
        return node.HasSlowDisk ? delay * SlowFactor : delay;
    }

    private sealed class Batch
    {
        public List<(ILogClient Replica, long Sequence)> Requests { get; } = [];

        public bool MustSync { get; set; }

        public ulong Number { get; set; }
    }
}
