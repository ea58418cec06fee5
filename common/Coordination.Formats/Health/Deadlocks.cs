using System.Globalization;

namespace Coordination.Formats;

/// <summary>
/// Finds cycles of holders that wait for each other's locks. A wait counts only if the waiter names a lock that its own flow holds. Equal
/// processes prove nothing: two replicas can each hold one lock and stand by for the other.
/// </summary>
internal static class Deadlocks
{
    /// <summary>Returns cycles that share no lock. Each step waits for the lock of the next one.</summary>
    public static List<List<Step>> Find(IReadOnlyList<ContendedLock> locks, DateTimeOffset now)
    {
        var steps = FindSteps(locks, now);
        while (RemoveLocksThatCanProceed(steps))
        {
            // Each removal can free the locks whose holders waited for the removed ones.
        }

        // Each remaining lock waits for another remaining one, so a walk ends in a cycle: a new one, or that of an earlier walk.
        var next = steps.DistinctBy(static step => step.Held.Name).ToDictionary(static step => step.Held.Name, StringComparer.Ordinal);
        List<List<Step>> cycles = [];
        foreach (var first in locks)
        {
            List<Step> path = [];
            var name = first.Name;
            while (next.Remove(name, out var step))
            {
                path.Add(step);
                name = step.Wanted;
            }

            if (path.FindIndex(step => step.Held.Name == name) is >= 0 and var start)
            {
                cycles.Add(path[start..]);
            }
        }

        return cycles;
    }

    private static List<Step> FindSteps(IReadOnlyList<ContendedLock> locks, DateTimeOffset now)
    {
        var holders = locks.SelectMany(static held => held.Holders, static (held, holder) => (Lock: held, Holder: holder))
            .ToLookup(static one => (one.Holder.Key.Name, one.Holder.Key.CreateRevision.ToString(CultureInfo.InvariantCulture)));
        return
        [
            .. from wanted in locks
               from waiter in wanted.Waiters
               where now - StoredTime.Find(waiter.Description?.Since) >= AttentionLimits.DeadlockWait
               where waiter.Description!.Holds is not null
               from hold in waiter.Description!.Holds!
               from held in holders[(hold.Key, hold.Value)]
               select new Step(held.Lock, held.Holder, wanted.Name),
        ];
    }

    /// <summary>Removes the steps from and to locks that a running holder will release. Returns whether there were any.</summary>
    private static bool RemoveLocksThatCanProceed(List<Step> steps)
    {
        HashSet<string> waiting = [.. steps.Select(static step => step.Holder.Key.Name)];
        HashSet<string> blocked =
        [
            .. steps.Select(static step => step.Held).Where(held => held.IsBlockedBy(holder => waiting.Contains(holder.Key.Name)))
                .Select(static held => held.Name),
        ];
        return steps.RemoveAll(step => !blocked.Contains(step.Held.Name) || !blocked.Contains(step.Wanted)) > 0;
    }

    /// <summary>A holder of one lock that waits for a lock.</summary>
    public sealed record Step(ContendedLock Held, Waiter Holder, string Wanted);
}
