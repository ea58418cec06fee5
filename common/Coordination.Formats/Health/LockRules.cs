namespace Coordination.Formats;

/// <summary>Finds work that is stuck behind a lock. Busy locks and standbys are normal.</summary>
internal static class LockRules
{
    private const string Manual = "reference/locks.md";

    public static IEnumerable<Finding> Run(IReadOnlyList<ContendedLock> locks, DateTimeOffset now)
    {
        var cycles = Deadlocks.Find(locks, now);
        HashSet<string> deadlocked = [.. cycles.SelectMany(static cycle => cycle).Select(static step => step.Held.Name)];
        return cycles.Select(DescribeCycle)
            .Concat(locks.Where(one => !deadlocked.Contains(one.Name)).Select(one => FindLongHold(one, now)).OfType<Finding>());
    }

    private static Finding DescribeCycle(List<Deadlocks.Step> cycle)
    {
        var steps = cycle.Select(static step =>
            $"{ContendedLock.DescribeProcess(step.Holder)} holds {step.Held.Name} and waits for {step.Wanted}");
        return Finding.Warning(
            Problem.DeadlockIsSuspected, cycle[0].Held.Name, $"Suspected deadlock: {string.Join("; ", steps)}.",
            "Restart one of these processes. Then change the code to acquire locks in one order, and each only once.") with
        {
            Page = Manual,
        };
    }

    private static Finding? FindLongHold(ContendedLock held, DateTimeOffset now)
    {
        bool IsLong(Waiter holder) => now - StoredTime.Find(holder.Description?.Acquired) >= FindUsualHoldMax(holder.Description);
        bool IsOverdue(Waiter holder) => holder.Description?.MaxHoldSeconds > 0 && IsLong(holder);

        if (!held.IsBlockedBy(IsOverdue) && !(held.IsBlockedBy(IsLong) && HasWaitingWork(held, now)))
        {
            return null;
        }

        var holder = held.Holders.FirstOrDefault(IsOverdue) ?? held.Holders.First(IsLong);
        var time = ShortDuration.Write(now - StoredTime.Find(holder.Description!.Acquired)!.Value);
        return Finding.Warning(
            Problem.LockIsHeldLong, held.Name,
            $"Lock {held.Name} has been held for {time} by {ContendedLock.DescribeProcess(holder)}"
            + $"{(IsOverdue(holder) ? ", beyond its maximum hold time" : "")}, and has {held.Waiters.Count} "
            + $"{(held.Waiters.Count == 1 ? "waiter" : "waiters")}.",
            "If the holder hangs or has leaked the lock, restart it. If the hold is intended, declare that with MaxHoldTime.") with
        {
            Page = Manual,
        };
    }

    /// <summary>
    /// Returns the time from which a hold is unusually long; null for never. Without a declared limit, the holder's own wait shows how long
    /// its predecessors took.
    /// </summary>
    private static TimeSpan? FindUsualHoldMax(HolderDocument? holder)
    {
        if (holder?.MaxHoldSeconds is { } declared)
        {
            return declared is > 0 and < int.MaxValue ? TimeSpan.FromSeconds(declared) + AttentionLimits.HoldGrace : null;
        }

        var byWait = (StoredTime.Find(holder?.Acquired) - StoredTime.Find(holder?.Since)) * 2;
        return byWait > AttentionLimits.LongHold ? byWait : AttentionLimits.LongHold;
    }

    /// <summary>
    /// Returns false if all waiters can be standbys, of which each process has one. A restarted container can have the host name and the
    /// pid of its predecessor until that one's lease expires, so new waiters do not count as duplicates.
    /// </summary>
    private static bool HasWaitingWork(ContendedLock held, DateTimeOffset now)
    {
        TimeSpan? FindWait(Waiter waiter) => now - StoredTime.Find(waiter.Description?.Since);

        HashSet<(string?, int?)> processes = [.. held.Holders.Select(static holder => (holder.Description?.Host, holder.Description?.Pid))];
        return held.Waiters.Count(waiter => FindWait(waiter) < AttentionLimits.StandbyWait) >= AttentionLimits.CrowdedWaiters
            || held.Waiters.Any(waiter => FindWait(waiter) >= AttentionLimits.HoldGrace
                && waiter.Description is { Host: not null, Pid: not null } one && !processes.Add((one.Host, one.Pid)));
    }
}
