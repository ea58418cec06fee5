namespace Coordination.Recipes;

/// <summary>
/// Notices that a holder has lost its key while its lease lives: the key was deleted or overwritten without a lease, or the store was
/// restored. A key also counts as lost when its removal would go unnoticed: the client has lost its access, or servers have answered
/// all reads with errors for the session's time to live.
/// </summary>
internal static class RemovalWatch
{
    /// <summary>The time before the watch begins. Busy locks are released earlier, and a watch would cost more than they do.</summary>
    private static readonly TimeSpan StartDelay = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Returns true when the key is gone, and false when the token is cancelled or the client is disposed.</summary>
    /// <param name="store">The namespace of the key.</param>
    /// <param name="holder">The key.</param>
    /// <param name="session">Its session.</param>
    /// <param name="confirm">Called after each read of the key. It throws a <see cref="LockLostException"/> to report a loss.</param>
    /// <param name="released">Ends the watch.</param>
    public static async Task<bool> WaitAsync(
        CoordinationNamespace store, OwnedKey holder, LeaseSession session, Func<CancellationToken, Task>? confirm,
        CancellationToken released)
    {
        var watching = WatchAsync(store, holder, session.TimeToLive, confirm, released);
        if (store.LockStream.TryBegin(new ObservedHold(store.Prefix.Append(holder.Key), session)) is not { } observed)
        {
            return await watching.ConfigureAwait(false);
        }

        var first = await Task.WhenAny(watching, observed.Removed).ConfigureAwait(false);
        store.LockStream.Forget(observed);
        return first == watching ? await watching.ConfigureAwait(false) : !released.IsCancellationRequested;
    }

    private static async Task<bool> WatchAsync(
        CoordinationNamespace store, OwnedKey holder, TimeSpan timeToLive, Func<CancellationToken, Task>? confirm,
        CancellationToken released)
    {
        // Use the system clock, because tests can stop the injected one.
        await Task.Delay(StartDelay, TimeProvider.System, released).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (released.IsCancellationRequested)
        {
            return false;
        }

        using var unconfirmed = CancellationTokenSource.CreateLinkedTokenSource(released);
        var (isRead, isFailing) = (false, false);
        try
        {
            // Each attempt reads the key first, so a user whose watches are refused still notices the removal.
            var left = await new Backoff(RetryDelay, TimeProvider.System).RetryAsync(
                token => KeyWait.UntilAsync(store, holder.Key, key => !holder.IsHeldIn(key), token, onRead: OnReadAsync),
                Retries,
                unconfirmed.Token).ConfigureAwait(false);
            _ = left?.CreateRevision == holder.Revision ? DeleteAsync(store, holder) : null;
            return !released.IsCancellationRequested;
        }
        catch (LockLostException)
        {
            return !released.IsCancellationRequested;
        }
        catch (Exception end) when (end is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            return (end is CoordinationException || unconfirmed.IsCancellationRequested) && !released.IsCancellationRequested;
        }

        async Task OnReadAsync(CancellationToken token)
        {
            await (confirm?.Invoke(token) ?? Task.CompletedTask).ConfigureAwait(false);
            (isRead, isFailing) = (true, false);
            unconfirmed.CancelAfter(Timeout.InfiniteTimeSpan);
        }

        // An outage does not arrive here, because the wait retries it.
        bool Retries(Exception failure)
        {
            if (!isRead && !isFailing)
            {
                isFailing = true;
                unconfirmed.CancelAfter(Durations.TimerDue(timeToLive));
            }

            isRead = false;
            return failure is CoordinationException refusal && !store.Watches.IsAccessLost(refusal);
        }
    }

    /// <summary>Deletes a key that has lost its lease, and would block etcd's clients forever.</summary>
    public static async Task DeleteAsync(CoordinationNamespace store, OwnedKey holder)
    {
        try
        {
            await store.KeyValues.When(holder.ExistsCondition).Then(Operation.Delete(holder.Key)).CommitAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The key then stays until an operator deletes it, as after a crash of its holder.
        }
    }
}
