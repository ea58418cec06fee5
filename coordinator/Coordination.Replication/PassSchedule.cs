using System.Runtime.ExceptionServices;

namespace Coordination.Replication;

/// <summary>Ensures that at most one pass of a loop runs or is queued. Thread-safe.</summary>
internal sealed class PassSchedule(IReplicaScheduler scheduler, IThreadPoolWorkItem loop)
{
    private int _isScheduled;
    private volatile Exception? _failure;

    /// <summary>Gets a value that indicates whether the next pass must fail.</summary>
    public bool HasFailed => _failure is not null;

    /// <summary>Gets a value that indicates whether a pass runs or is queued.</summary>
    public bool IsScheduled => Volatile.Read(ref _isScheduled) != 0;

    /// <summary>Schedules a pass, unless one runs or is queued.</summary>
    public void Wake(bool canRunHere)
    {
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
        {
            try
            {
                scheduler.Schedule(loop, canRunHere);
            }
            catch
            {
                // There is no memory for the pass. The next input schedules it.
                Volatile.Write(ref _isScheduled, 0);
                throw;
            }
        }
    }

    /// <summary>Makes the next pass fail. If there is no memory to schedule it, the next input does.</summary>
    public void Fail(Exception failure)
    {
        _failure = failure;
        Wake(canRunHere: false);
    }

    /// <summary>Called at the start of a pass.</summary>
    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>
    /// Called at the end of a pass. Input that arrived in the meantime found it running, so the caller must check for input afterwards.
    /// </summary>
    public void EndPass()
    {
        Volatile.Write(ref _isScheduled, 0);
        Interlocked.MemoryBarrier();
    }
}
