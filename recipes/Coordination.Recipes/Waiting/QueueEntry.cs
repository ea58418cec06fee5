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
    public bool IsRemoved => _streamed?.Ended is { IsCompletedSuccessfully: true, Result: LockOutcome.Lost or LockOutcome.Unconfirmed };

    /// <summary>Gets a value that indicates whether the hold has ended although its key may still exist.</summary>
    public bool IsUnconfirmed => _streamed?.Ended is { IsCompletedSuccessfully: true, Result: LockOutcome.Unconfirmed };

    /// <summary>Adds a waiter whose lease has no other key; see <see cref="WaiterQueue.TryEnterAsync"/>.</summary>
    public async Task<WaiterStatus?> TryEnterAsync(Value value, bool canWait, CancellationToken cancellationToken)
    {
        IsSettled = false;
        var isRetried = false;
        _streamed = TryBegin(queue.Describe(key, value, session.Id, canWait, retriedKey: default));
        if (_streamed is not null)
        {
            var outcome = await store.LockStream.WaitForEntryAsync(_streamed, cancellationToken).ConfigureAwait(false);
            isRetried = _streamed.MayArriveLate;
            if (outcome != LockOutcome.Refused || _streamed.Token != 0)
            {
                var status = outcome == LockOutcome.Busy ? (WaiterStatus?)null : Accept(outcome);
                IsSettled = !isRetried;
                return status;
            }
        }

        var entered = await queue.TryEnterAsync(key, value, session.Id, canWait, () => isRetried = true, cancellationToken)
            .ConfigureAwait(false);
        Waiter = entered?.Waiter ?? Waiter;
        IsSettled = !isRetried;
        return entered?.Status;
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
        && await _streamed.Waited.WaitAsync(cancellationToken).ConfigureAwait(false) is var end
        && end is LockOutcome.Granted or LockOutcome.Lost
            ? Accept(end)
            : await queue.WaitForHeadAsync(Waiter, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns true when the hold is lost. After a release, it returns false or never.</summary>
    public async Task<bool> WaitForRemovalAsync(CancellationToken released)
    {
        // Unless a stream has ended since, the first read comes right after the grant.
        var isJustGranted = _streamed is null or { Token: 0 };
        return _streamed is not null && await _streamed.Dropped.ConfigureAwait(false) != LockOutcome.Refused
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
        if (_streamed is null || !store.LockStream.TryRelease(_streamed)
            || await store.LockStream.WaitForReleaseAsync(_streamed).ConfigureAwait(false) != LockOutcome.Released)
        {
            await queue.LeaveAsync(Waiter, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the server's reports about the key, which something else deletes. A release that has begun continues.</summary>
    public void Forget()
    {
        if (_streamed is not null)
        {
            store.LockStream.Forget(_streamed);
        }
    }

    private StreamedLock? TryBegin(in LockEntry entry) =>
        store.LockStream.TryBegin(new StreamedLock(entry) { TimeToLive = session.TimeToLive });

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
