using System.ComponentModel;

namespace Coordination.Recipes;

/// <summary>
/// An acquired lock, until it is disposed or lost. Thread-safe.
/// <para>
/// <b>Guaranteed:</b> while <see cref="IsLost"/> is false, no other process can acquire the lock. The lease is renewed in the background,
/// and counts as lost locally before any server can let it expire, also after a pause of this process or a broken connection. <b>Not
/// guaranteed:</b> the process can be paused between the check and an action for longer than the lease lives. Use <see cref="WriteAsync"/>,
/// or a resource that checks the <see cref="FencingToken"/>, for actions that must never happen twice. If the lock's key is deleted by
/// hand or lost in a restore, the handle is lost as soon as a server reports that, but the next holder does not wait for it.
/// </para>
/// </summary>
public sealed class LockHandle : ILockHandle
{
    private readonly CoordinationNamespace _store;
    private readonly KeyOwnership _ownership;
    private readonly LockHold _hold;
    private int _isReleased;

    internal LockHandle(CoordinationNamespace store, LockHold hold) => (_store, _ownership, _hold) = (store, hold.Ownership, hold);

    /// <summary>Gets the key of this holder.</summary>
    public Key Key => _ownership.Holder.Key;

    /// <summary>Gets the fencing token. It is greater than the tokens of all earlier holders.</summary>
    public FencingToken FencingToken => new(_ownership.Holder.Revision);

    /// <summary>Gets the fencing token.</summary>
    [Obsolete("Use FencingToken.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public FencingToken Token => FencingToken;

    /// <summary>
    /// Gets a token that is cancelled when the lock may be lost, before another process can acquire it; after a pause of this process, as
    /// soon as it runs again. Releasing the lock also cancels it, unless the lock uses the caller's lease. So does the end of the
    /// <see cref="LockOptions.MaxHoldTime"/>.
    /// </summary>
    public CancellationToken LostToken => _hold.Limit?.Token ?? _ownership.LostToken;

    /// <summary>
    /// Gets a value that indicates whether the lock was released, may be lost, or has exceeded its <see cref="LockOptions.MaxHoldTime"/>.
    /// It never becomes false again.
    /// </summary>
    public bool IsLost => !BlocksWaiters || _hold.Limit is { IsExceeded: true };

    /// <summary>Gets the time for which the lock is held without another renewal of its lease; zero when it is lost.</summary>
    public TimeSpan Remaining => IsLost ? TimeSpan.Zero : _ownership.Remaining;

    /// <summary>
    /// Gets the condition that this lock is held, for your own transactions in the lock's namespace: a transaction with it fails if the
    /// lock was lost. All its keys must be in the same partition as the lock's.
    /// </summary>
    public Condition HeldCondition => _ownership.Holder.HeldCondition;

    /// <summary>Gets the condition that this lock is held.</summary>
    [Obsolete("Use HeldCondition, or IsLost for a bool.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Condition IsHeld => HeldCondition;

    /// <summary>Gets a value that indicates whether the lock is held, also beyond its maximum hold time.</summary>
    internal bool BlocksWaiters => Volatile.Read(ref _isReleased) == 0 && !_ownership.IsLost;

    /// <summary>Writes keys in a transaction that succeeds only if the lock is still held.</summary>
    /// <param name="operations">The operations.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The lock is not held. Nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// The outcome is unknown. The write can only take effect while the lock is held.
    /// </exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public async Task<TransactionResult> WriteAsync(IReadOnlyList<Operation> operations, CancellationToken cancellationToken = default)
    {
        if (_hold.Limit is { IsExceeded: true, Limit: var limit })
        {
            throw new LockLostException(
                $"The lock with token {FencingToken} has exceeded its MaxHoldTime of {limit}. Nothing was written; dispose the handle.");
        }

        var result = await _store.KeyValues.When(HeldCondition).Then([.. operations]).CommitAsync(cancellationToken).ConfigureAwait(false);
        return result.Succeeded
            ? result
            : throw new LockLostException(
                $"The lock with token {FencingToken} was lost ({await FindLossReasonAsync().ConfigureAwait(false)}). Nothing was written; "
                + "acquire the lock again.");
    }

    /// <summary>Writes a key if the lock is held; see <see cref="WriteAsync"/>.</summary>
    /// <param name="key">The key, in the namespace of the lock.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The lock is not held. Nothing was changed.</exception>
    public Task PutAsync(Key key, Value value, CancellationToken cancellationToken = default) =>
        WriteAsync([Operation.Put(key, value)], cancellationToken);

    /// <summary>
    /// Releases the lock, so that the next waiter can acquire it. If no server responds, the release is repeated in the background until
    /// one does or the client is disposed. Does not throw in that case, and does nothing when called again.
    /// </summary>
    public ValueTask DisposeAsync()
    {
        _store.Scope.Remove(this);
        return Interlocked.Exchange(ref _isReleased, 1) == 0 ? _hold.ReleaseAsync() : ValueTask.CompletedTask;
    }

    /// <inheritdoc cref="LockHold.Explain"/>
    internal void Explain(RevocationReason reason) => _hold.Explain(reason);

    /// <inheritdoc cref="LossReasons.FindAsync"/>
    internal Task<string> FindLossReasonAsync() => _ownership.FindLossReasonAsync();
}
