using System.Globalization;

namespace Coordination.Recipes;

/// <summary>
/// Acquires and releases locks; shared by all locks, semaphores and elections. It adds a waiter with the lease of a session to a queue,
/// waits until the waiter is at the head, and removes both if that fails. Stateless and thread-safe.
/// </summary>
/// <param name="store">The namespace of the lock.</param>
/// <param name="prefix">The prefix of the waiters' keys. The id of the lease follows.</param>
/// <param name="queue">The queue of the lock.</param>
/// <param name="options">The options of the lock.</param>
/// <param name="delay">The lock delay; null for locks without this feature.</param>
/// <param name="holders">
/// The prefix of keys that describe the waiters, for elections, whose keys have the proposals; empty if the waiters' keys do.
/// </param>
internal sealed class LeaseLock(
    CoordinationNamespace store, Key prefix, WaiterQueue queue, LockOptions options, LockDelay? delay = null, Key holders = default)
{
    /// <summary>
    /// The number of times that <see cref="TryAcquireAsync"/> starts over after its timeout, if its lease was lost.
    /// </summary>
    private const int LateRestartsMax = 2;

    /// <summary>Numbers the attempts of this process, because it reuses their leases and keys.</summary>
    private static long _attempts;

    /// <summary>Gets the prefix without its slash.</summary>
    public Key Name => prefix.Bytes[..^1];

    public bool IsElection => !holders.IsEmpty;

    public TimeProvider Time => options.TimeProvider;

    public HolderDescriptions Descriptions => field ??= new(store, holders, options.TimeProvider);

    /// <summary>
    /// Acquires the lock with a session that ends with the handle. Starts over if the session is lost during the wait.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    public Task<LockHandle> AcquireAsync(CancellationToken cancellationToken) =>
        TryAcquireAsync(Timeout.InfiniteTimeSpan, cancellationToken)!;

    /// <summary>
    /// Like <see cref="AcquireAsync"/>, with a limited wait for other holders. Returns null only if a server has confirmed, at the end of
    /// the wait, that the lock is not available; an outage is an exception of the client.
    /// </summary>
    public async Task<LockHandle?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        Durations.ThrowIfNoTimeout(timeout, nameof(timeout));
        using var wait = timeout == Timeout.InfiniteTimeSpan ? null : new Deadline(timeout, options.TimeProvider);
        var telemetry = LockTelemetry.BeginWait(this);
        try
        {
            var isRestart = false;
            for (var lateRestarts = 0; lateRestarts <= LateRestartsMax; lateRestarts += wait is { HasPassed: true } ? 1 : 0)
            {
                var attempt = await AttemptAsync(wait, isRestart, telemetry, cancellationToken).ConfigureAwait(false);
                if (!attempt.IsLost)
                {
                    telemetry.EndWait(attempt.Handle);
                    return attempt.Handle;
                }

                isRestart = true;
            }

            throw new LockLostException("The lease was lost several times while the lock was being acquired; the lock is not held.");
        }
        catch (Exception failure)
        {
            telemetry.FailWait(failure);
            throw;
        }
    }

    /// <summary>Acquires the lock with a session of the caller.</summary>
    /// <param name="session">The session.</param>
    /// <param name="attemptId">
    /// The value of the key. It distinguishes an own attempt whose response was lost from another use of the same session.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    /// <param name="endsSession">
    /// Whether the session ends with the wait or the lock. Then a retry needs no key outside of the queue, which a user may not write.
    /// </param>
    /// <exception cref="LockLostException">The session was lost during the wait.</exception>
    public async Task<LockHandle> AcquireInSessionAsync(
        LeaseSession session, Value attemptId, CancellationToken cancellationToken, bool endsSession = false)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var joined = options.TimeProvider.GetUtcNow();
        var entry = new QueueEntry(store, queue, KeyOf(session.Id), session);
        var telemetry = LockTelemetry.BeginWait(this);
        LockHandle? handle = null;
        try
        {
            // Not cancelled with the caller: an abandoned request could still create the key, which would block the queue until the session
            // ends.
            var retriedKey = endsSession ? default : Name.Append($".entered/{Guid.NewGuid():n}");
            var status = await entry.EnterAsync(attemptId, retriedKey).ConfigureAwait(false);
            _ = Descriptions.AddWaiterAsync(session);
            handle = await WaitOrLeaveAsync(entry, endsSession, status, joined, telemetry, cancellationToken).ConfigureAwait(false);
            telemetry.EndWait(handle);
            return handle;
        }
        catch (Exception failure) when (IsLoss(failure, session, cancellationToken))
        {
            var loss = new LockLostException("The session was lost during the wait for the lock.");
            telemetry.FailWait(loss);
            throw loss;
        }
        catch (Exception failure)
        {
            telemetry.FailWait(failure);
            throw;
        }
        finally
        {
            if (handle is null)
            {
                entry.Forget();
            }
        }
    }

    /// <summary>Acquires the lock for a lease that another process renews; see <see cref="ForeignLeaseWaiter"/>.</summary>
    public Task<(OwnedKey Holder, KeyValue? Existing, long Revision)> AcquireForLeaseAsync(
        LeaseId lease, Value value, CancellationToken cancellationToken) =>
        new ForeignLeaseWaiter(store, queue.WithoutDelay(), options.TimeProvider, options.Table)
            .AcquireAsync(KeyOf(lease), lease, value, cancellationToken);

    /// <summary>Like <see cref="AcquireForLeaseAsync"/>, with a limited wait.</summary>
    public Task<(OwnedKey Holder, KeyValue? Existing, long Revision)?> TryAcquireForLeaseAsync(
        LeaseId lease, Value value, ForeignWait wait, CancellationToken cancellationToken) =>
        new ForeignLeaseWaiter(store, queue.WithoutDelay(), options.TimeProvider, options.Table)
            .TryAcquireAsync(KeyOf(lease), lease, value, wait, cancellationToken);

    /// <summary>Starts the maximum hold time of a new holder. Returns null if the lock has none.</summary>
    public HoldLimit? TryLimit(KeyOwnership ownership) => options.MaxHoldTime is { } limit && limit != Timeout.InfiniteTimeSpan
        ? new HoldLimit(store, Name, ownership, limit, Time)
        : null;

    /// <summary>Returns the description of a holder, with what the doctor needs to judge its hold time.</summary>
    public HolderDocument DescribeHolder(DateTimeOffset joined, DateTimeOffset acquired) =>
        HolderDocument.OfThisProcess(joined, acquired) with
        {
            MaxHoldSeconds = options.MaxHoldTime == Timeout.InfiniteTimeSpan ? -1 : options.MaxHoldTime?.TotalSeconds,
            Permits = queue.Permits > 1 ? queue.Permits : null,
        };

    /// <summary>Returns the key of the waiter with a lease.</summary>
    public Key KeyOf(LeaseId lease)
    {
        Span<byte> digits = stackalloc byte[16];
        lease.Value.TryFormat(digits, out var length, "x", CultureInfo.InvariantCulture);
        return (byte[])[.. prefix.Bytes.Span, .. digits[..length]];
    }

    /// <summary>Returns the same lock without the delay marker; null if it has none, or needs it for its own delay.</summary>
    public LeaseLock? TryWithoutDelay() => delay is { IsEnabled: false } ? new(store, prefix, queue.WithoutDelay(), options) : null;

    /// <summary>Removes a holder with a borrowed lease, and its delay marker.</summary>
    public ValueTask ReleaseWithSessionAsync(QueueEntry entry) =>
        delay is { IsEnabled: true } ? ReleaseWithMarkerAsync(entry) : entry.EndLoanAsync();

    /// <summary>
    /// Removes a holder or waiter, and waits for that while the session lasts. Then it continues in the background, because the servers
    /// can keep the lease of a lost session for a whole time to live after an outage.
    /// </summary>
    public async ValueTask ReleaseAsync(QueueEntry entry)
    {
        if (entry.Session.Cause is LeaseLossCause.None or LeaseLossCause.NotRenewedInTime)
        {
            await LeaveAsync(entry).WaitAsync(entry.Session.LostToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        entry.Forget();
    }

    /// <summary>Tries to acquire a lock with a lease that the client can use again afterwards.</summary>
    /// <param name="wait">Limits the wait for other holders; null for no limit.</param>
    /// <param name="isRestart">Whether the last attempt has lost its lease. The other spare leases may be lost, too.</param>
    /// <param name="telemetry">The telemetry of the wait.</param>
    /// <param name="cancellationToken">Cancels the wait and leaves the queue.</param>
    private async Task<LockAttempt> AttemptAsync(
        Deadline? wait, bool isRestart, LockTelemetry telemetry, CancellationToken cancellationToken)
    {
        var session = await store.Leases.BorrowSessionAsync(options.TimeToLive, prefix.GetHashCode(), isRestart, cancellationToken)
            .ConfigureAwait(false);
        var entry = new QueueEntry(store, queue, KeyOf(session.Id), session);
        LockHandle? handle = null;
        var mayHaveMarker = false;
        var joined = options.TimeProvider.GetUtcNow();
        try
        {
            using var limit = new LinkedToken(cancellationToken, session.LostToken);
            var canWait = wait is not { HasPassed: true };
            var value = HolderDescriptions.DescribeAttempt(joined, Interlocked.Increment(ref _attempts), options);
            if (await entry.TryEnterAsync(value, canWait, limit.Token).ConfigureAwait(false) is { } status
                && await IsAvailableAsync(entry, status, wait, limit.Token).ConfigureAwait(false))
            {
                mayHaveMarker = true;
                handle = await HoldAsync(entry, endsSession: true, hasBorrowedLease: true, joined, telemetry, limit.Token)
                    .ConfigureAwait(false);
            }

            return new LockAttempt(handle, IsLost: false);
        }
        catch (Exception failure) when (IsLoss(failure, session, cancellationToken))
        {
            await session.DisposeAsync().ConfigureAwait(false);
            return new LockAttempt(null, IsLost: true);
        }
        finally
        {
            if (handle is null && mayHaveMarker)
            {
                await ReleaseWithSessionAsync(entry).ConfigureAwait(false);
            }
            else if (handle is null)
            {
                await entry.EndLoanAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns true when the lock can be acquired, false when a server confirms after the wait that it cannot.</summary>
    private async Task<bool> IsAvailableAsync(QueueEntry entry, WaiterStatus status, Deadline? wait, CancellationToken cancellationToken)
    {
        var waiter = entry.Waiter;
        if (status.IsUnknown)
        {
            status = await queue.GetStatusAsync(waiter, cancellationToken, retriesOutages: wait is null).ConfigureAwait(false);
        }

        if (status is { IsAtHead: true, DelayMarker: null })
        {
            return true;
        }

        if (wait is not { HasPassed: true })
        {
            using var limit = new LinkedToken(cancellationToken, wait?.Token ?? CancellationToken.None);
            try
            {
                await AwaitAvailableAsync(entry, status, limit.Token).ConfigureAwait(false);
                return true;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // The servers may have been unreachable during the wait. Only a response shows whether another holder has the lock.
                status = await queue.GetStatusAsync(waiter, cancellationToken, retriesOutages: false).ConfigureAwait(false);
            }
        }

        if (status is { IsAtHead: true, DelayMarker: { } marker })
        {
            await delay!.StartAsync(marker, cancellationToken).ConfigureAwait(false);
        }

        return status is { IsAtHead: true, DelayMarker: null };
    }

    private async Task<LockHandle> WaitOrLeaveAsync(
        QueueEntry entry, bool endsSession, WaiterStatus status, DateTimeOffset joined, LockTelemetry telemetry,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, entry.Session.LostToken);
        try
        {
            await AwaitAvailableAsync(entry, status, limit.Token).ConfigureAwait(false);
            return await HoldAsync(entry, endsSession, hasBorrowedLease: false, joined, telemetry, limit.Token).ConfigureAwait(false);
        }
        catch
        {
            await ReleaseAsync(entry).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Waits for the holders ahead, and for the lock delay after a holder that was lost.</summary>
    private async Task AwaitAvailableAsync(QueueEntry entry, WaiterStatus status, CancellationToken cancellationToken)
    {
        if (!status.IsAtHead)
        {
            status = await entry.WaitForHeadAsync(cancellationToken).ConfigureAwait(false);
        }

        if (delay is not null && status.DelayMarker is not null)
        {
            await delay.StartAsync(status.DelayMarker, cancellationToken).ConfigureAwait(false);
            await delay.WaitAsync(cancellationToken).ConfigureAwait(false);
            await queue.GetStatusAsync(entry.Waiter, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Makes the waiter at the head the holder.</summary>
    private async ValueTask<LockHandle> HoldAsync(
        QueueEntry entry, bool endsSession, bool hasBorrowedLease, DateTimeOffset joined, LockTelemetry telemetry,
        CancellationToken cancellationToken)
    {
        var (session, holder) = (entry.Session, entry.Waiter);
        if (delay is not null)
        {
            await delay.WriteMarkerAsync(holder, cancellationToken).ConfigureAwait(false);
        }

        if (options.IsBlocked)
        {
            // The timeline cannot see when the other keys are gone, so the hold begins with this description.
            var description = DescribeHolder(joined, Time.GetUtcNow());
            await Descriptions.AddHolderAsync(session, holder, description).WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        // The response showed that the key exists, but this process may have been paused since.
        if (session.IsLost || entry.IsRemoved)
        {
            throw new LockLostException("The session was lost while the lock was acquired.");
        }

        var ownership = new KeyOwnership(store, session, holder, endsSession, entry);
        var handle = new LockHandle(store, new LockHold(this, entry, ownership, joined, hasBorrowedLease) { Telemetry = telemetry });
        store.Scope.Add(handle);
        return handle;
    }

    /// <summary>Waits no longer than for a lock without a marker. The rest continues in the background.</summary>
    private async ValueTask ReleaseWithMarkerAsync(QueueEntry entry)
    {
        await ReleaseAndEndLoanAsync().WaitAsync(LeaseSession.RevokeMax, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task ReleaseAndEndLoanAsync()
        {
            await ReleaseAsync(entry).ConfigureAwait(false);
            await entry.EndLoanAsync().ConfigureAwait(false);
        }
    }

    private async Task LeaveAsync(QueueEntry entry)
    {
        var session = entry.Session;
        try
        {
            // A holder that was lost before its release leaves its marker, so the lock delay applies.
            await (delay is { IsEnabled: true } && !session.IsLost && !entry.HasExpired
                ? delay.LeaveAsync(entry.Waiter, session.ClientStopping)
                : entry.LeaveAsync(session.ClientStopping)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The server refused, or the client was disposed. The key is deleted with its lease.
        }
    }

    private static bool IsLoss(Exception failure, LeaseSession session, CancellationToken cancellationToken) =>
        !cancellationToken.IsCancellationRequested
        && (failure is LockLostException or LeaseNotFoundException || (failure is OperationCanceledException && session.IsLost));
}
