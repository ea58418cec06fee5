using System.Diagnostics;

namespace Coordination.Recipes;

/// <summary>
/// One position in a queue, from the entry to the release. Each step uses the client's lock stream, on which the server pushes the grant
/// and the loss. If the server has no such stream, or refuses a step, the <see cref="WaiterQueue"/> continues with the same key. Used by
/// one caller at a time, and by the holder's <see cref="KeyOwnership"/>.
/// </summary>
/// <param name="store">The namespace of the lock.</param>
/// <param name="queue">The queue of the lock.</param>
/// <param name="key">The waiter's key.</param>
/// <param name="session">The session of the key.</param>
internal sealed class QueueEntry(CoordinationNamespace store, WaiterQueue queue, Key key, LeaseSession session)
{
    private StreamedLock? _streamed;

    public LeaseSession Session => session;

    /// <summary>Gets the key with its revision; that is 0 before the entry.</summary>
    public OwnedKey Waiter { get; private set; } = new(key, 0);

    /// <summary>Gets a value that indicates whether every request that can create the key has got its response.</summary>
    public bool IsSettled { get; private set; } = true;

    /// <summary>Gets a value that indicates whether the session has already reported the loss of the key.</summary>
    public bool IsRemoved => _streamed?.End is LockOutcome.Lost or LockOutcome.Unconfirmed;

    /// <summary>Gets a value that indicates whether the hold has ended although its key may still exist.</summary>
    public bool IsUnconfirmed => _streamed?.End == LockOutcome.Unconfirmed;

    /// <summary>Gets a value that indicates whether the lease was not renewed in time, or the hold was not confirmed.</summary>
    public bool HasExpired =>
        session.Cause == LeaseLossCause.NotRenewedInTime || IsUnconfirmed || session.Reason == RevocationReason.Expired;

    /// <summary>Adds a waiter whose lease has no other key; see <see cref="WaiterQueue.TryEnterAsync"/>.</summary>
    /// <exception cref="UnavailableException">No server responded in time. The key may still be created.</exception>
    public async Task<WaiterStatus?> TryEnterAsync(Value value, bool canWait, CancellationToken cancellationToken)
    {
        IsSettled = false;
        _streamed = TryBegin(queue.Describe(key, value, session.Id, canWait, retriedKey: default));
        var outcome = _streamed is null
            ? LockOutcome.Refused
            : await store.LockStream.WaitForEntryAsync(_streamed, cancellationToken).ConfigureAwait(false);
        if (outcome == LockOutcome.Refused && _streamed is null or { Token: 0 })
        {
            return await TryEnterByTransactionAsync(value, canWait, cancellationToken).ConfigureAwait(false);
        }

        var status = outcome switch
        {
            LockOutcome.Late => throw store.LockStream.DescribeTimeout(),
            LockOutcome.Busy => (WaiterStatus?)null,
            _ => Accept(outcome),
        };
        IsSettled = !_streamed!.MayArriveLate;
        return status;
    }

    /// <summary>Adds a waiter, and retries while the session lasts; see <see cref="WaiterQueue.EnterAsync"/>.</summary>
    /// <exception cref="InvalidOperationException">The key exists with another value.</exception>
    public async Task<WaiterStatus> EnterAsync(Value value, Key retriedKey)
    {
        _streamed = TryBegin(queue.Describe(key, value, session.Id, canWait: true, retriedKey));
        if (_streamed is not null
            && await store.LockStream.WaitForEntryWithoutTimeoutAsync(_streamed, session.LostToken).ConfigureAwait(false) is var outcome
            && (outcome != LockOutcome.Refused || _streamed.Token != 0))
        {
            return Accept(outcome);
        }

        var (waiter, existing, status) = await queue.EnterAsync(
            key, value, session.Id, session.LostToken, session.LostToken, retriedKey, _streamed is { MayArriveLate: true })
            .ConfigureAwait(false);
        if (existing is not null && existing.Value != value)
        {
            throw new InvalidOperationException(
                "The session already holds this lock or waits for it. Use another session, or AcquireAsync, which opens one.");
        }

        Waiter = waiter;
        return status;
    }

    /// <inheritdoc cref="WaiterQueue.WaitForHeadAsync"/>
    public async Task<WaiterStatus> WaitForHeadAsync(CancellationToken cancellationToken) =>
        _streamed is not null
        && await _streamed.WaitAsync(LockStage.Waiting, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false) is var end
        && end is LockOutcome.Granted or LockOutcome.Lost
            ? Accept(end)
            : await queue.WaitForHeadAsync(Waiter, cancellationToken).ConfigureAwait(false);

    /// <summary>Calls a listener when the session stops to report on the key. Returns false if it already has, or never did.</summary>
    public bool TryListen(IDropListener listener) => _streamed?.TryListen(listener) == true;

    /// <summary>Returns true when the hold is lost, and false after a release. Call it when the session no longer reports.</summary>
    public async Task<bool> WaitForRemovalAsync(CancellationToken released)
    {
        // Unless a stream has ended since, the first read comes right after the grant.
        var isJustGranted = _streamed is null or { Token: 0 };
        return IsRemoved
            ? !released.IsCancellationRequested
            : await RemovalWatch.WaitAsync(store, Waiter, session, ConfirmAsync, released).ConfigureAwait(false);

        async Task ConfirmAsync(CancellationToken token)
        {
            if (!isJustGranted && !(await queue.GetStatusAsync(Waiter, token).ConfigureAwait(false)).IsAtHead)
            {
                throw new LockLostException("A restore has brought back an earlier holder.");
            }

            isJustGranted = false;
        }
    }

    /// <inheritdoc cref="WaiterQueue.LeaveAsync"/>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (HasExpired)
        {
            await queue.LeaveLateAsync(Waiter, cancellationToken).ConfigureAwait(false);
        }
        else if (await ReleaseAsync(Timeout.InfiniteTimeSpan).ConfigureAwait(false) != LockOutcome.Released)
        {
            await queue.LeaveAsync(Waiter, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Removes a holder or waiter with a borrowed lease. The lease is returned only if it certainly has no key, and no request can create
    /// one. Otherwise it is revoked. If no server responds, that continues in the background.
    /// </summary>
    public async ValueTask EndLoanAsync()
    {
        // Only a revocation can carry a reason.
        if (!IsSettled || session.Reason is not null || !session.TryBeginReturn())
        {
            Forget();
            await session.DisposeAsync().ConfigureAwait(false);
            return;
        }

        var began = Stopwatch.GetTimestamp();
        var outcome = Waiter.Revision == 0 ? LockOutcome.Released : await ReleaseAsync(LeaseSession.RevokeMax).ConfigureAwait(false);
        var left = LeaseSession.RevokeMax - Stopwatch.GetElapsedTime(began);
        await session.ReturnAsync(
            outcome switch { LockOutcome.Released => null, LockOutcome.Late => ContinueReleaseAsync, _ => LeaveAsync },
            outcome == LockOutcome.Late || left < TimeSpan.Zero ? TimeSpan.Zero : left).ConfigureAwait(false);
        Forget();
    }

    /// <summary>Ends the server's reports about the key, which something else deletes. A release that has begun continues.</summary>
    public void Forget()
    {
        if (_streamed is not null)
        {
            store.LockStream.Forget(_streamed);
        }
    }

    private StreamedLock? TryBegin(in LockEntry entry) => store.LockStream.TryAcquire(entry, session.TimeToLive);

    private async Task<WaiterStatus?> TryEnterByTransactionAsync(Value value, bool canWait, CancellationToken cancellationToken)
    {
        var isRetried = _streamed is { MayArriveLate: true };
        var entered = await queue.TryEnterAsync(key, value, session.Id, canWait, () => isRetried = true, cancellationToken)
            .ConfigureAwait(false);
        Waiter = entered?.Waiter ?? Waiter;
        IsSettled = !isRetried;
        return entered?.Status;
    }

    /// <summary>Deletes the key through the session. It is refused if the session no longer has the ticket.</summary>
    private Task<LockOutcome> ReleaseAsync(TimeSpan timeout) => _streamed is not null && store.LockStream.TryRelease(_streamed)
        ? store.LockStream.WaitForReleaseAsync(_streamed, timeout)
        : Task.FromResult(LockOutcome.Refused);

    private async Task ContinueReleaseAsync(CancellationToken cancellationToken)
    {
        // Stopping the client ends the ticket.
        var outcome = await _streamed!.WaitAsync(LockStage.Releasing, Timeout.InfiniteTimeSpan, CancellationToken.None)
            .ConfigureAwait(false);
        await (outcome == LockOutcome.Released ? Task.CompletedTask : queue.LeaveAsync(Waiter, cancellationToken)).ConfigureAwait(false);
    }

    private WaiterStatus Accept(LockOutcome outcome)
    {
        if (outcome == LockOutcome.Lost)
        {
            throw new LockLostException("The waiter's key does not exist any more: its lease ended, or it was deleted.");
        }

        Waiter = new OwnedKey(key, _streamed!.Token);
        return new WaiterStatus(
            outcome == LockOutcome.Granted, null, Waiter.Revision, IsUnknown: outcome is LockOutcome.Delayed or LockOutcome.Refused);
    }
}
