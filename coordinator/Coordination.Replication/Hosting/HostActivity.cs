using System.Collections.Concurrent;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Collects what the replicas of a host report about themselves (<see cref="ReplicaActivity"/>), so that the host never has to visit the
/// idle ones. The sums can be behind by the passes that are running. Thread-safe.
/// </summary>
public sealed class HostActivity
{
    private readonly ConcurrentQueue<HostedPartition> _active = new();
    private long _memoryBytes;
    private long _logBytes;
    private long _deletionBytes;
    private long _otherWrites;
    private int _shortages;
    private int _checkedIndex;

    /// <summary>
    /// Gets or sets the action that receives the partition of a replica after its first pass, after a change of its leader, its term or
    /// the keys that it owns, after its stop and its deletion, and when <see cref="ReplicaActivity.HasWrites"/> becomes true. It runs on
    /// the thread pool, and must not throw.
    /// </summary>
    public Action<uint>? Changed { get => Volatile.Read(ref field); set => Interlocked.Exchange(ref field, value); }

    /// <summary>Gets the memory of all states.</summary>
    public long MemoryBytes => Volatile.Read(ref _memoryBytes);

    /// <summary>Gets a number that grows when the state of a partition other than 0 changes.</summary>
    public long OtherWrites => Volatile.Read(ref _otherWrites);

    /// <summary>Gets the memory of all logs.</summary>
    internal long LogBytes => Volatile.Read(ref _logBytes);

    /// <summary>Gets the size of the tombstones for all existing keys.</summary>
    internal long DeletionBytes => Volatile.Read(ref _deletionBytes);

    /// <summary>Gets a value that indicates whether any replica waits for disk space.</summary>
    internal bool HasShortage => Volatile.Read(ref _shortages) > 0;

    internal void Add(long memoryBytes, long logBytes, long deletionBytes, int shortages)
    {
        Interlocked.Add(ref _memoryBytes, memoryBytes);
        Interlocked.Add(ref _logBytes, logBytes);
        Interlocked.Add(ref _deletionBytes, deletionBytes);
        Interlocked.Add(ref _shortages, shortages);
    }

    internal void CountOtherWrite() => Interlocked.Increment(ref _otherWrites);

    internal void List(HostedPartition hosted) => _active.Enqueue(hosted);

    /// <summary>Returns the replicas that are awake or have run since the last call. Only the thread of the ticks calls it.</summary>
    /// <param name="all">All replicas. Each call includes one of them in turn, so that a lost report has no lasting effect.</param>
    internal List<HostedPartition> TakeActive(IReadOnlyList<HostedPartition> all)
    {
        if (all.Count > 0)
        {
            _checkedIndex = (_checkedIndex + 1) % all.Count;
            all[_checkedIndex].Replica.Activity.List();
        }

        List<HostedPartition> taken = [];
        for (var left = _active.Count; left > 0 && _active.TryDequeue(out var hosted); left--)
        {
            if (!hosted.IsDropped)
            {
                hosted.Replica.Activity.OnTaken();
                taken.Add(hosted);
            }
        }

        return taken;
    }
}
