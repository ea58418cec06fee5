using System.Collections.Concurrent;
using Coordination.Raft;
using Coordination.Raft.Reads;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication.Reads;

/// <summary>
/// The pending linearizable reads of a replica. Any thread can add reads; the replica's loop does the rest.
/// </summary>
internal sealed class ReplicaReads(RaftNode node, PartitionReplicaOptions options, ReplicaCounters counters)
{
    private readonly ConcurrentQueue<PendingRead> _new = new();
    private readonly ReadTracker _tracker = new();
    private readonly int _timeoutTicks = (int)Math.Max(1, options.RequestTimeout / options.TickInterval);
    private PendingRead? _taken;
    private int _waiting;

    /// <summary>Gets a value that indicates whether there are new reads for the loop.</summary>
    public bool HasInput => !_new.IsEmpty;

    /// <summary>Gets the number of pending reads. Thread-safe.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Adds a read. Thread-safe. The caller must wake the loop.</summary>
    public ValueTask<LinearizableRead> AddAsync()
    {
        if (Volatile.Read(ref _waiting) >= options.PendingReadsMax)
        {
            return ValueTask.FromResult(new LinearizableRead(ReadEnd.TooManyRequests, null));
        }

        var read = new PendingRead(options.Scheduler.Continuations);
        Interlocked.Increment(ref _waiting);
        _new.Enqueue(read);
        return new ValueTask<LinearizableRead>(read.Task);
    }

    /// <summary>Sends one request to the core for all new reads.</summary>
    public void Take(long tick)
    {
        // TryPeek would make the queue keep all reads, and so their old views. If adding fails, the taken read ends with the replica.
        while (_new.TryDequeue(out _taken))
        {
            _taken.DeadlineTick = tick + _timeoutTicks;
            _tracker.Add(_taken);
        }

        _tracker.Ask(node);
        Volatile.Write(ref _waiting, _tracker.Count);
    }

    /// <summary>Processes the core's response.</summary>
    public void Answer(IReadOnlyList<ReadResult> results)
    {
        for (var i = 0; i < results.Count; i++)
        {
            _tracker.Answer(results[i]);
        }
    }

    /// <summary>Completes the reads whose index the state machine has reached.</summary>
    public void Complete(ulong appliedIndex, StoreView view) => _tracker.Complete(appliedIndex, view);

    /// <summary>Completes reads that have timed out.</summary>
    public void TimeOut(long tick) => counters.OnReadsFailed(_tracker.TimeOut(tick));

    /// <summary>Completes all reads when the replica stops.</summary>
    public void Stop()
    {
        _taken?.TrySetResult(new LinearizableRead(ReadEnd.Stopped, null));
        _tracker.EndAll(ReadEnd.Stopped);
    }

    /// <summary>Completes reads that arrive after the replica has stopped.</summary>
    public void RejectNew()
    {
        while (_new.TryDequeue(out var read))
        {
            read.TrySetResult(new LinearizableRead(ReadEnd.Stopped, null));
        }
    }
}
