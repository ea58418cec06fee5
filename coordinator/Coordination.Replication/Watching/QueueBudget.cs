namespace Coordination.Replication.Watching;

/// <summary>The total size of unsent events in the queues of a partition's streams, or in those of all partitions. Thread-safe.</summary>
/// <param name="bytesMax">The limit.</param>
/// <param name="shared">The budget of all partitions; null if this is the only one.</param>
internal sealed class QueueBudget(long bytesMax, QueueBudget? shared = null)
{
    private long _bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Gets the size in the other partitions.</summary>
    public long OtherBytes => shared is null ? 0 : Math.Max(0, shared.Bytes - Bytes);

    public bool IsSpent => (shared ?? this).Bytes > bytesMax;

    public void Add(long bytes)
    {
        Interlocked.Add(ref _bytes, bytes);
        shared?.Add(bytes);
    }
}
