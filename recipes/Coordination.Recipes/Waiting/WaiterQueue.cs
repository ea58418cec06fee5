namespace Coordination.Recipes;

/// <summary>
/// A FIFO queue of waiters in the store, in the layout of etcd's concurrency package. Each waiter has a key with a lease, and the keys are
/// ordered by their create revisions. A waiter is at the head when fewer keys than permits are ahead of it. It watches only
/// the keys ahead, so a deletion wakes few waiters. Other keys below the name are ignored (<see cref="WaiterKeys"/>).
/// It needs only transactions and watches, and so is the fallback for servers without the lock stream. Stateless and thread-safe.
/// </summary>
/// <param name="store">The namespace of the keys.</param>
/// <param name="ahead">The keys to wait for. They can be a part of the queue: readers wait only for writers.</param>
/// <param name="permits">The number of waiters that can be at the head at the same time.</param>
/// <param name="delayMarker">The key of the lock's delay marker, which is read at the same revision as the queue; empty for none.</param>
internal sealed class WaiterQueue(CoordinationNamespace store, KeyRange ahead, int permits = 1, Key delayMarker = default)
{
    private static readonly ReadOptions WithoutValues = new() { KeysOnly = true };

    private readonly DepartureWatch _departures = new(store, ahead, permits);

    public int Permits => permits;

    /// <inheritdoc cref="LockOptions.CountsAllKeys"/>
    public bool CountsAllKeys { get; init; }

    private (Key Namespace, KeyRange Ahead, int Permits, Key DelayMarker, bool CountsAllKeys) Rules =>
        (store.Prefix, ahead, permits, delayMarker, CountsAllKeys);

    /// <summary>Returns an entry into this queue as an operation of the lock stream.</summary>
    public LockEntry Describe(Key key, Value value, LeaseId lease, bool canWait, Key retriedKey) =>
        new(store.Prefix, key, value, lease, ahead.Start, permits, CountsAllKeys, delayMarker, IsTry: !canWait, Fence: retriedKey);

    /// <summary>
    /// Adds a waiter to the end of the queue. If its key already exists, nothing is written and the waiter keeps its position. Idempotent.
    /// </summary>
    /// <param name="key">The waiter's key.</param>
    /// <param name="value">The value of the key.</param>
    /// <param name="lease">The lease of the key.</param>
    /// <param name="requestToken">Cancels the wait for a response. The key may still be created.</param>
    /// <param name="cancellationToken">Cancels the retries.</param>
    /// <param name="retriedKey">
    /// A key that only this call uses, for a lease that can outlive the wait. Every retry writes it, and an attempt creates the waiter's
    /// key only if it does not exist. So an attempt that arrives late, when the waiter has already left the queue, does not add it again.
    /// </param>
    /// <param name="isRetry">Whether an attempt on the lock stream can still arrive.</param>
    /// <exception cref="LockLostException">The key was created, and has been deleted since.</exception>
    public async Task<(OwnedKey Waiter, KeyValue? Existing, WaiterStatus Status)> EnterAsync(
        Key key,
        Value value,
        LeaseId lease,
        CancellationToken requestToken,
        CancellationToken cancellationToken,
        Key retriedKey = default,
        bool isRetry = false)
    {
        var entry = CreateEntry(key, value, lease);
        entry = retriedKey.IsEmpty ? entry : entry.When(Condition.Missing(retriedKey));
        var markRetried = Operation.Put(retriedKey, "", new PutOptions { Lease = lease });
        var entered = await Retry.UntilAnsweredAsync(
            _ =>
            {
                var attempt = isRetry && !retriedKey.IsEmpty ? entry.Then(markRetried).Else(markRetried) : entry;
                isRetry = true;
                return attempt.CommitAsync(requestToken);
            },
            cancellationToken).ConfigureAwait(false);
        return ReadEntry(key, entered) ?? throw new LockLostException("The waiter's key was deleted.");
    }

    /// <summary>Adds a waiter whose lease has no other key. Throws the client's exception when no server responds in time.</summary>
    /// <param name="key">The waiter's key.</param>
    /// <param name="value">The value of the key. It differs from all earlier ones with this lease.</param>
    /// <param name="lease">The lease of the key.</param>
    /// <param name="canWait">False to write nothing, and return null, if the waiter would not be at the head.</param>
    /// <param name="onRetry">Called when an attempt had no response. It can still create the key, until the lease is revoked.</param>
    /// <param name="cancellationToken">Cancels the wait for a response. The key may still be created.</param>
    /// <exception cref="LockLostException">A restore has brought back an earlier key of the lease.</exception>
    public async Task<(OwnedKey Waiter, WaiterStatus Status)?> TryEnterAsync(
        Key key, Value value, LeaseId lease, bool canWait, Action onRetry, CancellationToken cancellationToken)
    {
        var entry = CreateEntry(key, value, lease);
        entry = canWait ? entry : entry.When(Condition.NoLeaseIn(ahead));
        var entered = await entry.CommitRepeatablyAsync(onRetry, cancellationToken).ConfigureAwait(false);
        if (ReadEntry(key, entered) is var (waiter, existing, status))
        {
            // Only the key of an attempt whose response was lost is taken. The token of an earlier key was used, and greater ones since.
            return existing is null || existing.Value == value
                ? (waiter, status)
                : throw new LockLostException("The lease has the key of an earlier holder: the store was restored.");
        }

        // The condition also fails for keys that are not waiters, and while permits are left. Enter the queue in those cases.
        return ((RangeResult)entered.Results[1]).KeyValues.Count(IsWaiter) >= permits
            ? null
            : await TryEnterAsync(key, value, lease, canWait: true, onRetry, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the current status of a waiter.</summary>
    /// <param name="waiter">The waiter.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <param name="retriesOutages">False to throw the client's exception when no server responds in time.</param>
    /// <exception cref="LockLostException">The waiter's key does not exist any more.</exception>
    public async Task<WaiterStatus> GetStatusAsync(OwnedKey waiter, CancellationToken cancellationToken, bool retriesOutages = true)
    {
        var (before, revision, marker) = await ReadAsync(waiter, permits, cancellationToken, retriesOutages).ConfigureAwait(false);
        return new WaiterStatus(before.Count < permits, marker, revision);
    }

    /// <summary>
    /// Waits until a waiter is at the head, through broken connections and changes of leader. Reads the waiter's key again after the wait:
    /// deletions ahead do not show that the waiter's own key still exists (found by Jepsen's analysis of etcd 3.4.3).
    /// </summary>
    /// <exception cref="LockLostException">The waiter's key does not exist any more.</exception>
    public async Task<WaiterStatus> WaitForHeadAsync(OwnedKey waiter, CancellationToken cancellationToken)
    {
        using var local = permits == 1 ? null : LocalWaiters.Enter(store.ClientIdentity, Rules, permits, waiter.Revision);
        await (local?.Turn.WaitAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        while (true)
        {
            var (before, revision, marker) = await ReadAsync(waiter, _departures.KeysNeeded, cancellationToken).ConfigureAwait(false);
            if (before.Count < permits)
            {
                return new WaiterStatus(true, marker, revision);
            }

            try
            {
                await _departures.WaitAsync(before, revision + 1, cancellationToken).ConfigureAwait(false);
            }
            catch (CompactedException)
            {
                // The next read shows the deletions that the watch missed.
            }
        }
    }

    /// <summary>Like <see cref="WaitForHeadAsync"/> without a lock delay, but uses a server's waiter table if it can.</summary>
    public async Task<WaiterStatus> WaitInTableAsync(OwnedKey waiter, ILocalQueues? table, CancellationToken cancellationToken)
    {
        if (table is not null && await table.WaitForTurnAsync(waiter, ahead.Start, CountsAllKeys, cancellationToken).ConfigureAwait(false))
        {
            // The table can lag, and this caller has no heartbeat that would confirm the key.
            var own = await Retry.UntilAnsweredAsync(
                token => store.KeyValues.GetAsync(waiter.Key, cancellationToken: token), cancellationToken).ConfigureAwait(false);
            if (own.KeyValue is { } found && IsQueued(waiter, found))
            {
                return new WaiterStatus(true, null, own.Revision);
            }
        }

        return await (table is null ? WaitForHeadAsync(waiter, cancellationToken) : WaitForHeadOrRemovalAsync(waiter, cancellationToken))
            .ConfigureAwait(false);
    }

    /// <summary>Returns whether a new waiter would be at the head.</summary>
    public async Task<bool> HasRoomAsync(CancellationToken cancellationToken)
    {
        var options = new RangeOptions { Read = WithoutValues with { LeasedOnly = !CountsAllKeys }, Limit = permits };
        var first = (await store.KeyValues.GetRangeAsync(ahead, options, cancellationToken).ConfigureAwait(false)).KeyValues;
        return first.Count < permits || (!first.All(IsWaiter)
            && (await WaiterKeys.ReadAsync(store, ahead.Start, cancellationToken).ConfigureAwait(false)).Waiters.Count < permits);
    }

    /// <summary>Returns a waiter's predecessor. Returns null if the waiter is first in the queue or its key was deleted.</summary>
    public async Task<OwnedKey?> FindPredecessorAsync(OwnedKey waiter, CancellationToken cancellationToken)
    {
        try
        {
            var (before, _, _) = await ReadAsync(waiter, limit: 1, cancellationToken).ConfigureAwait(false);
            return before is [var last] ? new OwnedKey(last.Key, last.CreateRevision) : null;
        }
        catch (LockLostException)
        {
            return null;
        }
    }

    /// <summary>Returns the same queue for waiters that ignore the lock delay, and so need no permission for its marker.</summary>
    public WaiterQueue WithoutDelay() => new(store, ahead, permits) { CountsAllKeys = CountsAllKeys };

    /// <summary>Removes a waiter from the queue. An attempt that arrives late has no effect, even if the key was created again.</summary>
    public Task LeaveAsync(OwnedKey waiter, CancellationToken cancellationToken) =>
        store.KeyValues.When(waiter.ExistsCondition).Then(Operation.Delete(waiter.Key)).CommitUntilAnsweredAsync(cancellationToken);

    /// <summary>Like <see cref="LeaveAsync"/>, as a <see cref="LateRelease"/>.</summary>
    public Task LeaveLateAsync(OwnedKey waiter, CancellationToken cancellationToken) => store.KeyValues
        .When(waiter.ExistsCondition, Condition.Version(waiter.Key, Comparison.NotEqual, LateRelease.Version))
        .Then(Operation.Delete(waiter.Key)).CommitUntilAnsweredAsync(cancellationToken);

    /// <summary>Also watches the waiter's own key, so that a member without a table reports its removal as early as one with.</summary>
    private async Task<WaiterStatus> WaitForHeadOrRemovalAsync(OwnedKey waiter, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var head = WaitForHeadAsync(waiter, ended.Token);
        Task removal = KeyWait.UntilAsync(store, waiter.Key, own => own is null || !IsQueued(waiter, own), ended.Token);
        var first = await Task.WhenAny(head, removal).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(head, removal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // After a removal, the first read of a new wait reports it.
        return await (first == head ? head : WaitForHeadAsync(waiter, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Returns the transaction that creates a waiter's key or reads it, and then reads the first keys and the marker.</summary>
    private Transaction CreateEntry(Key key, Value value, LeaseId lease)
    {
        var first = Operation.GetRange(
            ahead, new RangeOptions { Read = WithoutValues, SortBy = SortBy.CreateRevision, Limit = permits + 1 });
        var entry = store.KeyValues.When(Condition.Missing(key))
            .Then(Operation.Put(key, value, new PutOptions { Lease = lease }), first)
            .Else(Operation.Get(key), first);
        return delayMarker.IsEmpty ? entry : entry.Then(Operation.Get(delayMarker)).Else(Operation.Get(delayMarker));
    }

    /// <summary>Reads the result of <see cref="CreateEntry"/>. Returns null if a further condition has kept the key missing.</summary>
    private (OwnedKey Waiter, KeyValue? Existing, WaiterStatus Status)? ReadEntry(Key key, TransactionResult entered)
    {
        var existing = entered.Succeeded ? null : ((GetResult)entered.Results[0]).KeyValue;
        if (!entered.Succeeded && existing is null)
        {
            return null;
        }

        var waiter = new OwnedKey(key, existing?.CreateRevision ?? entered.Revision);
        var before = ((RangeResult)entered.Results[1]).KeyValues.Where(other => other.CreateRevision < waiter.Revision).ToList();
        var isKnown = before.TrueForAll(IsWaiter) && (existing is null || IsQueued(waiter, existing));
        var status = new WaiterStatus(isKnown && before.Count < permits, FindDelayMarker(entered), entered.Revision, !isKnown);
        return (waiter, existing, status);
    }

    /// <summary>Returns the waiters ahead, the last one first.</summary>
    private async Task<(IReadOnlyList<KeyValue> Before, long Revision, KeyValue? DelayMarker)> ReadAsync(
        OwnedKey waiter, int limit, CancellationToken cancellationToken, bool retriesOutages = true)
    {
        var near = await ReadKeysAsync(waiter, ahead, limit, retriesOutages, cancellationToken).ConfigureAwait(false);
        if (near.Before.All(IsWaiter))
        {
            return near;
        }

        // No waiter can join ahead of this one, so its key and the marker can be read at a later revision.
        var (all, revision) = await Retry.SendAsync(
            retriesOutages, token => WaiterKeys.ReadAsync(store, ahead.Start, token), cancellationToken).ConfigureAwait(false);
        var (_, _, marker) = await ReadKeysAsync(waiter, KeyRange.Of(waiter.Key), limit: 1, retriesOutages, cancellationToken)
            .ConfigureAwait(false);
        var before = all.Where(other => other.CreateRevision < waiter.Revision).Reverse();
        return ([.. before.Take(limit > 0 ? limit : int.MaxValue)], revision, marker);
    }

    private async Task<(IReadOnlyList<KeyValue> Before, long Revision, KeyValue? DelayMarker)> ReadKeysAsync(
        OwnedKey waiter, KeyRange range, int limit, bool retriesOutages, CancellationToken cancellationToken)
    {
        var read = store.KeyValues.When().Then(CreateStatusReads(waiter, range, limit));
        var answer = await Retry.SendAsync(retriesOutages, read.CommitAsync, cancellationToken).ConfigureAwait(false);
        return ((GetResult)answer.Results[0]).KeyValue is { } own && IsQueued(waiter, own)
            ? (((RangeResult)answer.Results[1]).KeyValues, answer.Revision, FindDelayMarker(answer))
            : throw new LockLostException("The waiter's key does not exist any more: its lease ended, or it was deleted.");
    }

    /// <summary>Returns the reads of a waiter's own key, of the keys ahead with the last one first, and of the delay marker.</summary>
    private Operation[] CreateStatusReads(OwnedKey waiter, KeyRange range, int limit)
    {
        var own = Operation.Get(waiter.Key);
        var before = Operation.GetRange(range, new RangeOptions
        {
            Read = WithoutValues,
            MaxCreateRevision = waiter.Revision - 1,
            SortBy = SortBy.CreateRevision,
            Descending = true,
            Limit = limit,
        });
        return delayMarker.IsEmpty ? [own, before] : [own, before, Operation.Get(delayMarker)];
    }

    private bool IsQueued(OwnedKey waiter, KeyValue own) => CountsAllKeys ? own.CreateRevision == waiter.Revision : waiter.IsHeldIn(own);

    private bool IsWaiter(KeyValue key) => CountsAllKeys || WaiterKeys.IsWaiter(ahead.Start, key);

    /// <summary>Returns the delay marker. It is the third result, after the waiter's own key and the keys ahead.</summary>
    private KeyValue? FindDelayMarker(TransactionResult answer) =>
        delayMarker.IsEmpty ? null : ((GetResult)answer.Results[2]).KeyValue;
}
