namespace Coordination.Recipes;

/// <summary>
/// Writes into the store which processes wait for a lock or hold it, for people. Callers do not wait for it, because nothing depends on it.
/// Stateless and thread-safe.
/// </summary>
/// <param name="store">The namespace of the lock.</param>
/// <param name="prefix">
/// The prefix of separate keys for the descriptions, for elections, whose keys have the proposals; empty if the waiters' keys have them.
/// </param>
/// <param name="time">The clock.</param>
internal sealed class HolderDescriptions(CoordinationNamespace store, Key prefix, TimeProvider time)
{
    /// <summary>Describes a waiter that has just joined the queue, unless its key already does.</summary>
    public Task AddWaiterAsync(LeaseSession session) => prefix.IsEmpty
        ? Task.CompletedTask
        : IgnoreFailureAsync(() => store.KeyValues.PutAsync(
            KeyOf(session), HolderDocument.Describe(time), new PutOptions { Lease = session.Id }, session.LostToken));

    /// <summary>Returns the value of a lock's key. It names the locks that the caller's flow holds, which reveals deadlocks.</summary>
    public static byte[] DescribeAttempt(DateTimeOffset joined, long attempt, LockOptions options)
    {
        var (holds, blocked) = (options.ParentHolds ?? SelfWaitCheck.FindHolds(), options.IsBlocked ? true : (bool?)null);
        return holds is null && blocked is null
            ? HolderDocument.Describe(joined, attempt)
            : (HolderDocument.OfThisProcess(joined, attempt: $"{attempt:x}") with { Holds = holds, Blocked = blocked }).Write();
    }

    /// <summary>Replaces the description of a waiter that has acquired the lock.</summary>
    public Task AddHolderAsync(LeaseSession session, OwnedKey holder, HolderDocument description) =>
        IgnoreFailureAsync(() => store.KeyValues.When(holder.HeldCondition)
            .Then(Operation.Put(prefix.IsEmpty ? holder.Key : KeyOf(session), description.Write(), new PutOptions { Lease = session.Id }))
            .CommitAsync(session.LostToken));

    private static async Task IgnoreFailureAsync(Func<Task> write)
    {
        try
        {
            await write().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The user may write only the keys of the election, or the session has ended. Then the description is missing or incomplete.
        }
    }

    private Key KeyOf(LeaseSession session) => prefix.Append(session.Id.ToString());
}
