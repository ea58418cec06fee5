namespace Coordination.Recipes;

/// <summary>
/// Acquires a lock for a lease that another process renews. That process can repeat a call at another server while the first one still
/// runs, so several calls share one key. A cancelled call deletes the key only if no other call can have reported it as granted.
/// Stateless and thread-safe.
/// </summary>
internal sealed class ForeignLeaseWaiter(CoordinationNamespace store, WaiterQueue queue, TimeProvider time, ILocalQueues? table)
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
        Key key, LeaseId lease, Value value, CancellationToken cancellationToken) =>
        (await TryAcquireAsync(key, lease, value, default, cancellationToken).ConfigureAwait(false))!.Value;

    /// <summary>Like <see cref="AcquireAsync"/>; returns null if another waiter is still ahead at the end of the wait.</summary>
    public async Task<(OwnedKey Holder, KeyValue? Existing, long Revision)?> TryAcquireAsync(
        Key key, LeaseId lease, Value value, ForeignWait wait, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (waiter, existing, status) = await queue.EnterAsync(key, value, lease, CancellationToken.None, cancellationToken)
                .ConfigureAwait(false);
            var written = existing is null ? waiter.Revision : await TryTakeOverAsync(waiter, cancellationToken).ConfigureAwait(false);
            if (written is { } revision)
            {
                status = await WaitOrLeaveAsync(waiter, status, revision, wait, cancellationToken).ConfigureAwait(false);
                return status.IsAtHead ? (waiter, existing, status.Revision) : null;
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

    private async Task<WaiterStatus> WaitOrLeaveAsync(
        OwnedKey waiter, WaiterStatus status, long written, ForeignWait wait, CancellationToken cancellationToken)
    {
        try
        {
            if (!status.IsAtHead)
            {
                status = await WaitAsync(waiter, written, wait, cancellationToken).ConfigureAwait(false);
            }

            // A caller that has cancelled would not learn that it holds the lock.
            cancellationToken.ThrowIfCancellationRequested();
            return status;
        }
        catch (Exception failure) when (failure is not LockLostException && !wait.KeepsPosition)
        {
            using var limit = new CancellationTokenSource(LeaveMax, time);
            await LeaveAsync(waiter, written, limit.Token).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<WaiterStatus> WaitAsync(OwnedKey waiter, long written, ForeignWait wait, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, wait.End);
        try
        {
            return await queue.WaitInTableAsync(waiter, table, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // A waiter that has just reached the head may not be able to leave, so its caller gets the lock.
            return !wait.KeepsPosition && await TryLeaveBehindAsync(waiter, written, cancellationToken).ConfigureAwait(false)
                ? default
                : await queue.GetStatusAsync(waiter, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task LeaveAsync(OwnedKey waiter, long written, CancellationToken cancellationToken) => written == waiter.Revision
        ? Retry.UntilAnsweredAsync(CreateLeave(waiter, written).CommitAsync, cancellationToken)
        : TryLeaveBehindAsync(waiter, written, cancellationToken);

    /// <summary>Leaves the queue only while another key is ahead. Until then, no earlier call can have got the lock.</summary>
    private async Task<bool> TryLeaveBehindAsync(OwnedKey waiter, long written, CancellationToken cancellationToken)
    {
        while (await queue.FindPredecessorAsync(waiter, cancellationToken).ConfigureAwait(false) is { } ahead)
        {
            var attempt = store.KeyValues.When(ahead.ExistsCondition).Then(Operation.Transaction(CreateLeave(waiter, written)));
            if ((await Retry.UntilAnsweredAsync(attempt.CommitAsync, cancellationToken).ConfigureAwait(false)).Succeeded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Deletes the key unless a later call has taken it over.</summary>
    private Transaction CreateLeave(OwnedKey waiter, long written) =>
        store.KeyValues.When(Condition.ModRevision(waiter.Key, Comparison.Equal, written)).Then(Operation.Delete(waiter.Key));
}
