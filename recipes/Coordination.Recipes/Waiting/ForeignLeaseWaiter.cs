namespace Coordination.Recipes;

/// <summary>
/// Acquires a lock for a lease that another process renews. That process can repeat a call at another server while the first one still
/// runs, so several calls share one key. A cancelled call deletes the key only if no other call can have reported it as granted.
/// Stateless and thread-safe.
/// </summary>
internal sealed class ForeignLeaseWaiter(CoordinationNamespace store, WaiterQueue queue, TimeProvider time)
{
    /// <summary>The timeout for removing a waiter whose caller has cancelled.</summary>
    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Waits for the lock. A repeated call keeps the position in the queue, and returns the existing key. Also returns the revision at
    /// which the waiter was at the head.
    /// </summary>
    /// <param name="key">The waiter's key.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="value">The value of the key, if it is created.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <exception cref="LockLostException">The lease ended during the wait.</exception>
    public async Task<(OwnedKey Holder, KeyValue? Existing, long Revision)> AcquireAsync(
        Key key, LeaseId lease, Value value, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (waiter, existing, status) = await queue.EnterAsync(key, value, lease, CancellationToken.None, cancellationToken)
                .ConfigureAwait(false);
            var written = existing is null ? waiter.Revision : await TryTakeOverAsync(waiter, cancellationToken).ConfigureAwait(false);
            if (written is { } revision)
            {
                return (waiter, existing, await WaitOrLeaveAsync(waiter, status, revision, cancellationToken).ConfigureAwait(false));
            }
        }
    }

    /// <summary>Rewrites the key, so that earlier calls cannot delete it. Returns the revision, or null if one already has.</summary>
    private async Task<long?> TryTakeOverAsync(OwnedKey waiter, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var rewrite = store.KeyValues.When(waiter.ExistsCondition)
            .Then(Operation.Put(waiter.Key, default, new PutOptions { KeepValue = true, KeepLease = true }));
        var result = await Retry.UntilAnsweredAsync(_ => rewrite.CommitAsync(CancellationToken.None), cancellationToken)
            .ConfigureAwait(false);
        return result.Succeeded ? result.Revision : null;
    }

    private async Task<long> WaitOrLeaveAsync(OwnedKey waiter, WaiterStatus status, long written, CancellationToken cancellationToken)
    {
        try
        {
            if (!status.IsAtHead)
            {
                status = await queue.WaitForHeadAsync(waiter, cancellationToken).ConfigureAwait(false);
            }

            // A caller that has cancelled would not learn that it holds the lock.
            cancellationToken.ThrowIfCancellationRequested();
            return status.Revision;
        }
        catch (Exception failure) when (failure is not LockLostException)
        {
            using var limit = new CancellationTokenSource(LeaveMax, time);
            await LeaveAsync(waiter, written, limit.Token).ConfigureAwait(false);
            throw;
        }
    }

    private async Task LeaveAsync(OwnedKey waiter, long written, CancellationToken cancellationToken)
    {
        var leave = store.KeyValues.When(Condition.ModRevision(waiter.Key, Comparison.Equal, written)).Then(Operation.Delete(waiter.Key));
        if (written == waiter.Revision)
        {
            await Retry.UntilAnsweredAsync(leave.CommitAsync, cancellationToken).ConfigureAwait(false);
            return;
        }

        // An earlier call may still be waiting. It cannot have got the lock while another key is ahead.
        while (await queue.FindPredecessorAsync(waiter, cancellationToken).ConfigureAwait(false) is { } ahead)
        {
            var attempt = store.KeyValues.When(ahead.ExistsCondition).Then(Operation.Transaction(leave));
            if ((await Retry.UntilAnsweredAsync(attempt.CommitAsync, cancellationToken).ConfigureAwait(false)).Succeeded)
            {
                return;
            }
        }
    }
}
