using Coordination.StateMachine.Partitions;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Turns the passes of a replica into reports to its host (<see cref="HostActivity"/>). Every change of a replica happens in a pass, so
/// comparing the state after each pass misses none. The loop never waits for a receiver. Thread-safe.
/// </summary>
public sealed class ReplicaActivity : IThreadPoolWorkItem
{
    private readonly HostActivity _host;
    private readonly HostedPartition _hosted;
    private (long MemoryBytes, long LogBytes, long DeletionBytes, int Shortages) _counted;
    private (ulong Index, bool IsUnloaded, bool IsStopped, bool IsDropped) _seen;
    private LeaderView? _leader;
    private Ownership? _ownership;
    private TaskCompletionSource? _next;
    private long _memoryBytes;
    private int _isListed;
    private int _hasWrites = 1;

    internal ReplicaActivity(HostActivity host, HostedPartition hosted)
    {
        _host = host;
        _hosted = hosted;
        Count();
    }

    /// <summary>Gets a value that indicates whether the state has changed since <see cref="ClearWrites"/>.</summary>
    public bool HasWrites => Volatile.Read(ref _hasWrites) != 0;

    /// <summary>Gets a task that completes at the next write, change of leader or stop. Take it before you read the state.</summary>
    public Task NextChange =>
        LazyInitializer.EnsureInitialized(ref _next, static () => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Gets the replica's part of <see cref="HostActivity.MemoryBytes"/>.</summary>
    internal long MemoryBytes => Volatile.Read(ref _memoryBytes);

    /// <summary>Makes the next write raise <see cref="HostActivity.Changed"/>. Call it before you read the state.</summary>
    public void ClearWrites() => Interlocked.Exchange(ref _hasWrites, 0);

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute() => _host.Changed?.Invoke(_hosted.Loop.Partition.Value);

    /// <summary>Includes the replica in the host's next tick. Called before each pass.</summary>
    internal void List()
    {
        if (Volatile.Read(ref _isListed) == 0 && Interlocked.Exchange(ref _isListed, 1) == 0)
        {
            _host.List(_hosted);
        }
    }

    /// <summary>Called when a tick has taken the replica from the list.</summary>
    internal void OnTaken()
    {
        // In this order: a pass that has found the replica listed has either ended, or is seen here.
        Interlocked.Exchange(ref _isListed, 0);
        if (!_hosted.Loop.IsIdle)
        {
            List();
        }
    }

    /// <summary>Called by the loop after each pass.</summary>
    internal void AfterPass()
    {
        var (loop, view, memoryBytes) = (_hosted.Loop, _hosted.Loop.View, _counted.MemoryBytes);
        Count();
        var seen = (Index: loop.AppliedIndex, view.IsUnloaded, loop.IsStopped, _hosted.IsDropped);
        var isWritten = seen != _seen || memoryBytes != _counted.MemoryBytes;
        var isUrgent = !ReferenceEquals(_leader, loop.Published) || !ReferenceEquals(_ownership, view.Ownership)
            || seen.IsStopped != _seen.IsStopped || seen.IsDropped != _seen.IsDropped;
        if (!isWritten && !isUrgent)
        {
            return;
        }

        (_seen, _leader, _ownership) = (seen, loop.Published, view.Ownership);
        if (isWritten && loop.Partition.Value != 0)
        {
            _host.CountOtherWrite();
        }

        Interlocked.Exchange(ref _next, null)?.SetResult();
        if (((isWritten && Interlocked.Exchange(ref _hasWrites, 1) == 0) || isUrgent) && _host.Changed is not null)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void Count()
    {
        var (loop, view, before) = (_hosted.Loop, _hosted.Loop.View, _counted);
        _counted = _hosted.IsDropped ? default : (view.MemoryBytes, loop.LogBytes, view.DeletionBytes, loop.Shortage is null ? 0 : 1);
        if (_counted != before)
        {
            _host.Add(
                _counted.MemoryBytes - before.MemoryBytes, _counted.LogBytes - before.LogBytes,
                _counted.DeletionBytes - before.DeletionBytes, _counted.Shortages - before.Shortages);
            Volatile.Write(ref _memoryBytes, _counted.MemoryBytes);
        }
    }
}
