namespace Coordination.Formats;

/// <summary>A mutex, semaphore or reader-writer lock that has waiters or a maximum hold time, and was not just acquired.</summary>
/// <param name="Name">The full name.</param>
/// <param name="Holders">The holders, the oldest first.</param>
/// <param name="Waiters">The waiters, in their order.</param>
internal sealed record ContendedLock(string Name, IReadOnlyList<Waiter> Holders, IReadOnlyList<Waiter> Waiters)
{
    public const string Prefix = "locks/";

    private const string Readers = "/read";
    private const string Writers = "/write";
    private const int ProcessLengthMax = 100;

    /// <summary>Finds such locks in some keys. For a lock that changes hands quickly, it reads only one description.</summary>
    public static IEnumerable<ContendedLock> Group(IReadOnlyList<StoredKey> keys) =>
        from waiter in Waiter.Group(keys, hasProposals: false).SelectMany(static queue => queue)
        group waiter by NameOf(waiter.Queue) into all
        let queue = all.OrderBy(static waiter => waiter.Key.CreateRevision).ToList()
        where queue[0].Description?.Acquired is not null
        let holders = Math.Min(CountHolders(queue), queue.Count)
        where holders < queue.Count || queue[0].Description!.MaxHoldSeconds > 0
        select new ContendedLock(all.Key, queue[..holders], queue[holders..]);

    /// <summary>Returns the process of a holder or waiter, for a sentence.</summary>
    public static string DescribeProcess(Waiter waiter) =>
        waiter.Description is { Host: not null, Pid: not null } one
        && $"{one.Process} on {one.Host} (pid {one.Pid})" is { Length: <= ProcessLengthMax } text
            ? text
            : $"the process with the lease {waiter.Key.Lease:x}";

    /// <summary>
    /// Returns whether the waiters cannot proceed if certain holders stay. A writer waits for all readers, but any holder of a semaphore
    /// can free a permit.
    /// </summary>
    public bool IsBlockedBy(Func<Waiter, bool> stays) => IsReader(Holders[0]) ? Holders.Any(stays) : Holders.All(stays);

    /// <summary>The locks <c>read</c> and <c>write</c> themselves are mutexes.</summary>
    private static string NameOf(string queue) =>
        queue.LastIndexOf('/') is var slash && slash >= Prefix.Length && queue[slash..] is Readers or Writers ? queue[..slash] : queue;

    private static bool IsReader(Waiter waiter) => waiter.Queue.EndsWith(Readers, StringComparison.Ordinal);

    /// <summary>Semaphores of earlier releases do not publish their permits, but their holders have the time of the acquisition.</summary>
    private static int CountHolders(List<Waiter> queue) => Math.Max(
        Math.Max(queue.TakeWhile(IsReader).Count(), queue[0].Description?.Permits ?? 1),
        queue.FindLastIndex(static waiter => waiter.Description?.Acquired is not null) + 1);
}
