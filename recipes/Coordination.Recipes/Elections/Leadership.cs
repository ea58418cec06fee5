using System.ComponentModel;

namespace Coordination.Recipes;

/// <summary>
/// The leadership of this process, until it resigns or the leadership is lost. Thread-safe.
/// <para>
/// <b>Guaranteed:</b> while <see cref="IsLost"/> is false, no other process is the leader. The lease is renewed in the background, and
/// counts as lost locally before any server can let it expire. <b>Not guaranteed:</b> a process that is paused between the check and an
/// action may act too late. Use <see cref="WriteAsync"/>, or a resource that checks the <see cref="FencingToken"/>, for actions that only
/// the leader may take. If the leader's key is deleted by hand or lost in a restore, the leadership is lost as soon as a server reports
/// that, but the next leader does not wait for it.
/// </para>
/// </summary>
public sealed class Leadership : ILeadership
{
    private readonly CoordinationNamespace _store;
    private readonly LockHandle _handle;
    private readonly Candidacy? _candidacy;
    private readonly CancellationTokenSource _ended;
    private Leadership? _included;
    private int _isDisposed;

    internal Leadership(CoordinationNamespace store, Key election, LockHandle handle, Candidacy? candidacy = null)
    {
        _candidacy = candidacy;
        _store = store;
        Election = election;
        _ended = CancellationTokenSource.CreateLinkedTokenSource(handle.LostToken);
        EndedToken = _ended.Token;
        _handle = handle;
    }

    /// <summary>Gets the key of this leader.</summary>
    public Key Candidate => _handle.Key;

    /// <summary>Gets the fencing token of this leadership. It is greater than those of all earlier leaders.</summary>
    public FencingToken FencingToken => _handle.FencingToken;

    /// <summary>Gets the <see cref="FencingToken"/>, by its earlier name.</summary>
    [Obsolete("Use FencingToken.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public FencingToken Epoch => FencingToken;

    /// <summary>
    /// Gets a token that is cancelled when the leadership may be lost, before another process can lead; after a pause of this process, as
    /// soon as it runs again. Resigning also cancels it, unless the leadership uses the caller's session.
    /// </summary>
    public CancellationToken LostToken => _handle.LostToken;

    /// <summary>
    /// Gets a token that is cancelled when an operator hands the leadership over to another candidate. Finish the work and dispose the
    /// leadership then; it stays valid until that. It is never cancelled if the leadership uses the caller's session.
    /// </summary>
    public CancellationToken HandoverToken => _candidacy?.HandoverToken ?? CancellationToken.None;

    /// <summary>Gets a value that indicates whether this process has resigned or may have lost the leadership.</summary>
    public bool IsLost => _handle.IsLost;

    /// <summary>Gets the time for which the leadership lasts without another renewal of its lease; zero when it is lost.</summary>
    public TimeSpan Remaining => _handle.Remaining;

    /// <summary>
    /// Gets the condition that this process is the leader, for your own transactions in the election's namespace: a transaction with it
    /// fails if the leadership was lost. All its keys must be in the same partition as the election's.
    /// </summary>
    public Condition LeaderCondition => _handle.HeldCondition;

    /// <summary>Gets the condition that this process is the leader.</summary>
    [Obsolete("Use LeaderCondition, or IsLost for a bool.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Condition IsLeader => LeaderCondition;

    /// <inheritdoc/>
    Condition ILockHandle.HeldCondition => LeaderCondition;

    /// <summary>Gets the name of the election.</summary>
    internal Key Election { get; }

    /// <summary>Gets a token that is cancelled when the leadership is lost or disposed, also if it uses the caller's session.</summary>
    internal CancellationToken EndedToken { get; }

    /// <summary>Changes the proposal without a new election.</summary>
    /// <param name="proposal">The new proposal.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">This process is not the leader any more. Nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public Task ProclaimAsync(Value proposal, CancellationToken cancellationToken = default) =>
        WriteAsync([Operation.Put(Candidate, proposal, new PutOptions { KeepLease = true })], cancellationToken);

    /// <summary>Writes keys in a transaction that succeeds only if this process is still the leader.</summary>
    /// <param name="operations">The operations. Their keys must be in the same partition as the election's.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">This process is not the leader any more. Nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// The outcome is unknown. The write can only take effect while this process leads.
    /// </exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public async Task<TransactionResult> WriteAsync(IReadOnlyList<Operation> operations, CancellationToken cancellationToken = default)
    {
        var result = await _store.KeyValues.When(LeaderCondition).Then([.. operations]).CommitAsync(cancellationToken)
            .ConfigureAwait(false);
        return result.Succeeded
            ? result
            : throw new LockLostException(
                $"This process is not the leader any more ({await FindLossReasonAsync().ConfigureAwait(false)}); its token was "
                + $"{FencingToken}. Nothing was written.");
    }

    /// <summary>Writes a key if this process is still the leader; see <see cref="WriteAsync"/>.</summary>
    /// <param name="key">The key, in the namespace of the election.</param>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">This process is not the leader any more. Nothing was changed.</exception>
    public Task PutAsync(Key key, Value value, CancellationToken cancellationToken = default) =>
        WriteAsync([Operation.Put(key, value)], cancellationToken);

    /// <summary>
    /// Resigns, so that the next candidate can lead. If no server responds, the resignation is repeated in the background until one does
    /// or the client is disposed. Does not throw in that case, and does nothing when called again.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            await _ended.CancelAsync().ConfigureAwait(false);
            _ended.Dispose();
        }

        if (_candidacy is not null)
        {
            // Revoking the lease deletes the leader's key, so the handle sends a request only after a loss.
            await _candidacy.Session.DisposeAsync().ConfigureAwait(false);
        }

        await _handle.DisposeAsync().ConfigureAwait(false);
        if (_included is not null)
        {
            await _included.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="LossReasons.FindAsync"/>
    internal Task<string> FindLossReasonAsync() => _handle.FindLossReasonAsync();

    /// <summary>Sets the reason that the resignation gives for the timeline. It has no effect with the caller's session.</summary>
    internal void Explain(RevocationReason reason) => _candidacy?.Session.Reason = reason;

    /// <summary>
    /// Takes over another leadership with the same session, so that the loss or handover of either one ends both. Returns this one.
    /// </summary>
    internal Leadership Include(Leadership other)
    {
        _included = other;
        other.HandoverToken.Register(_candidacy!.AskToResign);
        return this;
    }
}
