namespace Coordination.Benchmarks.Locks;

/// <summary>What each caller repeats.</summary>
internal enum LockWorkload
{
    /// <summary>Acquires and releases a lock that only this caller uses.</summary>
    OwnName,

    /// <summary>Acquires and releases the lock that all callers use.</summary>
    OneName,
}
