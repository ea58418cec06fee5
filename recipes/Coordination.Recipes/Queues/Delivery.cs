using System.ComponentModel;
using System.Diagnostics;

namespace Coordination.Recipes;

/// <summary>
/// A message that a consumer received. The consumer acknowledges it, releases it, or moves it to the dead letters. Disposing it without one
/// of these returns it to the queue after <see cref="QueueOptions.RedeliveryDelay"/>, or after the last delivery to the dead letters.
/// Thread-safe.
/// </summary>
public sealed class Delivery : IQueueDelivery, IAsyncDisposable
{
    private readonly QueueClaim _claim;
    private readonly KeyOwnership _ownership;
    private readonly QueueOptions _options;
    private readonly QueueClock _clock;
    private int _isSettled;

    internal Delivery(ClaimedMessage claimed, LeaseSession session, QueueOptions options, QueueClock clock)
    {
        _options = options;
        _claim = claimed.Claim;
        _ownership = new KeyOwnership(_claim.Store, session, _claim.Claim, endsSession: false);
        _clock = clock;
        Body = claimed.Body;
        Attempt = claimed.Attempt;
        TraceContext = claimed.Trace;
    }

    /// <summary>Gets the number of the message.</summary>
    public long Sequence => _claim.Sequence;

    /// <summary>Gets the content of the message.</summary>
    public Value Body { get; }

    /// <summary>Gets the priority of the message.</summary>
    public byte Priority => _claim.Priority;

    /// <summary>Gets the number of deliveries of the message, including this one.</summary>
    public long Attempt { get; }

    /// <summary>
    /// Gets the context of the activity that enqueued the message, as the parent of the activity that processes it. It is the default value
    /// if there was none, or more than a day ago.
    /// </summary>
    public ActivityContext TraceContext { get; }

    /// <summary>Gets a token that grows with every delivery of the message, for writes to other systems.</summary>
    public FencingToken FencingToken => new(_claim.Claim.Revision);

    /// <summary>Gets the fencing token.</summary>
    [Obsolete("Use FencingToken.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public FencingToken Token => FencingToken;

    /// <summary>
    /// Gets a token that is cancelled before the message can be delivered to another consumer. If the claim is deleted by hand or lost in
    /// a restore, the token is cancelled as soon as a server reports that.
    /// </summary>
    public CancellationToken LostToken => _ownership.LostToken;

    /// <summary>
    /// Gets the condition that this consumer still holds the message, for transactions in the namespace of the queue. Only one delivery can
    /// write under it.
    /// </summary>
    public Condition HeldCondition => _claim.Claim.ExistsCondition;

    /// <summary>Gets the condition that this consumer still holds the message.</summary>
    [Obsolete("Use HeldCondition.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Condition IsHeld => HeldCondition;

    /// <summary>
    /// Deletes the message, because its work is done. Retries until a server responds or the lease is lost.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The message was or will be delivered to another consumer.</exception>
    public Task AcknowledgeAsync(CancellationToken cancellationToken = default) =>
        SettleAsync(_claim.Acknowledge().CommitAsync, cancellationToken);

    /// <summary>Returns the message to its position in the queue, immediately or after a delay.</summary>
    /// <param name="delay">The delay. It does not depend on the clocks of machines.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The message was or will be delivered to another consumer.</exception>
    public Task ReleaseAsync(TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        SettleAsync(token => CommitReleaseAsync(delay, null, token), cancellationToken);

    /// <summary>Moves the message to the dead letters, because it cannot be processed.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The message was or will be delivered to another consumer.</exception>
    public Task DeadLetterAsync(CancellationToken cancellationToken = default) =>
        SettleAsync(_claim.DeadLetter(Body).CommitAsync, cancellationToken);

    /// <summary>Moves the message to the dead letters, because it cannot be processed, and stores the reason with it.</summary>
    /// <param name="reason">The reason. Only the first 1,000 characters are kept.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="LockLostException">The message was or will be delivered to another consumer.</exception>
    public Task RejectAsync(string reason, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return SettleAsync(_claim.DeadLetter(Body, reason).CommitAsync, cancellationToken);
    }

    /// <summary>Moves the message to the dead letters.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    [Obsolete("Use DeadLetterAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task GiveUpAsync(CancellationToken cancellationToken = default) => DeadLetterAsync(cancellationToken);

    /// <summary>
    /// Ends the delivery. If the message was not acknowledged, released or moved to the dead letters, its work counts as failed. Never
    /// throws.
    /// </summary>
    public ValueTask DisposeAsync() => EndAsync(() => FailAsync("The work ended without an acknowledgement."));

    /// <summary>Ends the delivery, because its work failed. Never throws.</summary>
    internal ValueTask FailAsync(Exception failure) => EndAsync(() => FailAsync($"{failure.GetType().Name}: {failure.Message}"));

    /// <summary>Returns the message to its position in the queue. The delivery does not count. Never throws.</summary>
    internal ValueTask ReturnAsync() =>
        EndAsync(() => SettleAsync(_claim.ReleaseUncounted().CommitAsync, CancellationToken.None));

    /// <summary>Gets a value that indicates whether the consumer has decided on the message, or lost it.</summary>
    internal bool IsSettled => Volatile.Read(ref _isSettled) != 0;

    private async ValueTask EndAsync(Func<Task> end)
    {
        if (IsSettled)
        {
            return;
        }

        try
        {
            await end().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is LockLostException or CoordinationException or OperationCanceledException)
        {
            // The message is delivered again when the lease expires.
            _ownership.StopWatching();
        }
    }

    private async Task FailAsync(string reason)
    {
        var logger = QueueLog.CreateLogger(_claim.Store);
        if (Attempt >= _options.DeliveriesMax)
        {
            await RejectAsync($"{reason} It was delivery {Attempt} of {_options.DeliveriesMax}.", CancellationToken.None)
                .ConfigureAwait(false);
            QueueLog.DeadLettered(logger, Sequence, _claim.Keys.Name, Attempt);
            return;
        }

        var delay = _options.GetRedeliveryDelay(Attempt);
        try
        {
            await SettleAsync(token => CommitReleaseAsync(delay, reason, token), CancellationToken.None).ConfigureAwait(false);
        }
        catch (CoordinationException)
        {
            // A full store refuses the delayed message and the reason, but not the release.
            delay = TimeSpan.Zero;
            await ReleaseAsync(delay, CancellationToken.None).ConfigureAwait(false);
        }

        QueueLog.Returned(logger, Attempt, Sequence, _claim.Keys.Name, delay.TotalSeconds);
    }

    private async Task<TransactionResult> CommitReleaseAsync(TimeSpan delay, string? reason, CancellationToken cancellationToken)
    {
        var returning = delay > TimeSpan.Zero
            ? _claim.Delay(await _clock.GetDueAsync(delay, cancellationToken).ConfigureAwait(false), Body)
            : _claim.Release();
        return await _claim.WithError(returning, reason).CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task SettleAsync(Func<CancellationToken, Task<TransactionResult>> settle, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, LostToken);
        _ownership.IgnoreRemoval();
        try
        {
            var settled = await Retry.UntilAnsweredAsync(settle, limit.Token).ConfigureAwait(false);
            if (QueueClaim.IsSettled(settled))
            {
                MarkSettled();
                return;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The lease was lost.
        }

        MarkSettled();
        throw new LockLostException("The consumer lost its lease, so the message is delivered again.");
    }

    private void MarkSettled()
    {
        Volatile.Write(ref _isSettled, 1);
        _ownership.StopWatching();
    }
}
