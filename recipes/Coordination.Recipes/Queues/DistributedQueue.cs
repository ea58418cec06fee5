using System.ComponentModel;
using System.Globalization;

namespace Coordination.Recipes;

/// <summary>
/// A queue with at-least-once delivery. A consumer claims a message with its lease and acknowledges it when the work is done. If the
/// consumer dies, or is cut off for longer than the lease's time to live, the message is delivered again. Messages of a priority are
/// delivered in FIFO order; a redelivered message keeps its position. A message that is delivered too often becomes a dead letter.
/// Thread-safe.
/// <para>
/// <b>Guarantees.</b> An enqueued message is delivered until a consumer acknowledges it, also when servers and consumers die. Two consumers
/// can work on the same message only if the first was paused or cut off for longer than its lease lives. Then its
/// <see cref="Delivery.LostToken"/> is cancelled, and its acknowledgement and its writes under <see cref="Delivery.HeldCondition"/> fail.
/// </para>
/// </summary>
public sealed class DistributedQueue : IDisposable
{
    private const int RequeuesAtATime = 50;

    private readonly CoordinationNamespace _store;
    private readonly QueueLayout _keys;
    private readonly QueueOptions _options;
    private readonly QueueClock _clock;
    private readonly SemaphoreSlim _enqueuing = new(1);

    /// <summary>Initializes a queue. Sends no request.</summary>
    /// <param name="store">The namespace of the queue.</param>
    /// <param name="name">The name. All keys that begin with the name and a slash belong to the queue.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is too small.</exception>
    public DistributedQueue(CoordinationNamespace store, Key name, QueueOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        _store = store;
        _keys = new QueueLayout(name);
        _options = options ?? QueueOptions.Default;
        _clock = new QueueClock(store, _keys.Clock, _options.TimeProvider);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(_options.DeliveriesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(_options.RedeliveryDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(_options.LengthMax ?? 1);
    }

    /// <summary>Adds a message to the end of the queue.</summary>
    /// <param name="body">The content of the message.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the message. Numbers grow from message to message.</returns>
    /// <exception cref="QueueFullException">The queue is full. Nothing was enqueued.</exception>
    /// <exception cref="OutcomeUnknownException">The message may have been enqueued; enqueuing it again can create a duplicate.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was enqueued.</exception>
    public async Task<long> EnqueueAsync(Value body, EnqueueOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= EnqueueOptions.Default;
        DateTimeOffset? due = options.Delay > TimeSpan.Zero
            ? await _clock.GetDueAsync(options.Delay, cancellationToken).ConfigureAwait(false)
            : null;
        var writeTrace = await MessageTraces.CreateWriteAsync(_store, _options.TimeProvider, cancellationToken).ConfigureAwait(false);

        // Calls of one process do not compete for the next number.
        await _enqueuing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            while (true)
            {
                var (tail, sequence) = await ReadTailAsync(cancellationToken).ConfigureAwait(false);
                var key = due is { } time
                    ? _keys.DelayedKey(time, options.Priority, sequence)
                    : _keys.ReadyKey(options.Priority, sequence);
                var enqueuing = _store.KeyValues
                    .When(Condition.ModRevision(_keys.Tail, Comparison.Equal, tail))
                    .Then(Operation.Put(_keys.Tail, sequence.ToString(CultureInfo.InvariantCulture)), Operation.Put(key, body));
                try
                {
                    var enqueued = await (writeTrace is null ? enqueuing : enqueuing.Then(writeTrace(_keys.TraceKey(sequence))))
                        .CommitAsync(cancellationToken).ConfigureAwait(false);
                    if (enqueued.Succeeded)
                    {
                        RecipeTelemetry.MessageSent(_keys.Name);
                        return sequence;
                    }
                }
                catch (LeaseNotFoundException) when (writeTrace is not null)
                {
                    MessageTraces.ForgetLease(_store);
                    writeTrace = null;
                }
            }
        }
        finally
        {
            _enqueuing.Release();
        }
    }

    /// <summary>Returns the number of unacknowledged messages, delayed ones included.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<long> GetLengthAsync(CancellationToken cancellationToken = default)
    {
        var counted = await _store.KeyValues.When().Then(Count(_keys.Ready), Count(_keys.Delayed))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        return counted.Results.Sum(result => ((RangeResult)result).Count);
    }

    /// <summary>Returns the number of messages by state, all counted at one revision.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<QueueCounts> GetCountsAsync(CancellationToken cancellationToken = default)
    {
        var counted = await _store.KeyValues.When()
            .Then(Count(_keys.Ready), Count(_keys.Claims), Count(_keys.Delayed), Count(_keys.Dead))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        long[] counts = [.. counted.Results.Select(result => ((RangeResult)result).Count)];

        // Claimed messages are counted among the ready ones.
        return new QueueCounts(counts[0] - counts[1], counts[1], counts[2], counts[3]);
    }

    /// <summary>Returns the dead letters.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<DeadLetter>> GetDeadLettersAsync(CancellationToken cancellationToken = default)
    {
        List<(long Sequence, KeyValue Message)> letters = [];
        await foreach (var page in _store.KeyValues.GetPagesAsync(_keys.Dead, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            letters.AddRange(page.KeyValues.Where(key => QueueLayout.HasSequence(key.Key))
                .Select(key => (QueueLayout.SequenceOf(key.Key), key)));
        }

        Dictionary<long, KeyValue> reasons = [];
        var pages = _store.KeyValues.GetPagesAsync(_keys.Reasons, cancellationToken: cancellationToken);
        await foreach (var page in pages.ConfigureAwait(false))
        {
            foreach (var reason in page.KeyValues.Where(key => QueueLayout.HasSequence(key.Key)))
            {
                reasons[QueueLayout.SequenceOf(reason.Key)] = reason;
            }
        }

        return [.. letters.Select(letter => ToDeadLetter(letter.Sequence, letter.Message, reasons.GetValueOrDefault(letter.Sequence)))];
    }

    /// <summary>Returns a dead letter to its original position in the queue, and resets its number of deliveries.</summary>
    /// <param name="letter">The dead letter.</param>
    /// <param name="priority">The new priority.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>False if the dead letter does not exist.</returns>
    /// <exception cref="OutcomeUnknownException">The message may have been returned to the queue; retrying is safe.</exception>
    public async Task<bool> RequeueAsync(DeadLetter letter, byte priority = 0, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(letter);
        var dead = _keys.DeadKey(letter.Sequence);
        var requeued = await _store.KeyValues.When(Condition.Exists(dead))
            .Then(Operation.Delete(dead), Operation.Delete(_keys.ReasonKey(letter.Sequence)))
            .Then(Operation.Put(_keys.ReadyKey(priority, letter.Sequence), letter.Body))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        return requeued.Succeeded;
    }

    /// <summary>Deletes a dead letter.</summary>
    /// <param name="sequence">The number of the message.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>False if the dead letter does not exist.</returns>
    /// <exception cref="OutcomeUnknownException">The dead letter may have been deleted; retrying is safe.</exception>
    public async Task<bool> DeleteDeadLetterAsync(long sequence, CancellationToken cancellationToken = default)
    {
        var dead = _keys.DeadKey(sequence);
        var deleted = await _store.KeyValues.When(Condition.Exists(dead))
            .Then(Operation.Delete(dead), Operation.Delete(_keys.ReasonKey(sequence)))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        return deleted.Succeeded;
    }

    /// <summary>Returns a dead letter to its original position in the queue.</summary>
    /// <param name="letter">The dead letter.</param>
    /// <param name="priority">The new priority.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    [Obsolete("Use RequeueAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<bool> ReviveAsync(DeadLetter letter, byte priority = 0, CancellationToken cancellationToken = default) =>
        RequeueAsync(letter, priority, cancellationToken);

    /// <summary>Creates a consumer. It sends no request until it receives.</summary>
    public QueueConsumer OpenConsumer() => new(_store, _keys, _options, _clock);

    /// <summary>Releases the resources of this object. The queue remains in the store.</summary>
    public void Dispose() => _enqueuing.Dispose();

    /// <summary>Claims a message with a lease that a remote client keeps alive: <see cref="MessageClaimer.ClaimAsync"/>.</summary>
    internal Task<ClaimedMessage?> ClaimForLeaseAsync(
        Func<CancellationToken, ValueTask<LeaseId>> getLease,
        TimeSpan waitMax,
        CancellationToken claimToken,
        CancellationToken cancellationToken) =>
        new MessageClaimer(_store, _keys, _options, _clock).ClaimAsync(getLease, waitMax, claimToken, cancellationToken);

    /// <summary>Returns the claim with this identity. Sends no request.</summary>
    internal QueueClaim ClaimOf(byte priority, long sequence, long revision) => new(
        _store, _keys, _keys.ReadyKey(priority, sequence), new OwnedKey(_keys.ClaimKey(sequence), revision));

    /// <summary>Returns when a message is due that is delayed from now on.</summary>
    internal Task<DateTimeOffset> GetDueAsync(TimeSpan delay, CancellationToken cancellationToken) =>
        _clock.GetDueAsync(delay, cancellationToken);

    /// <summary>Returns a dead letter; null if it does not exist.</summary>
    internal async Task<DeadLetter?> FindDeadLetterAsync(long sequence, CancellationToken cancellationToken)
    {
        var found = await _store.KeyValues.When().Then(Operation.Get(_keys.DeadKey(sequence)), Operation.Get(_keys.ReasonKey(sequence)))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        return found.Results is [GetResult { KeyValue: { } message }, GetResult reason]
            ? ToDeadLetter(sequence, message, reason.KeyValue)
            : null;
    }

    /// <summary>Returns a reader for the messages. Sends no request.</summary>
    internal QueueBrowser Browse() => new(_store, _keys, _clock);

    /// <summary>Requeues the dead letters from a number on. Returns how many, and the number to continue with; 0 after the last.</summary>
    internal async Task<(int Count, long Next)> RequeueAllAsync(long first, int countMax, CancellationToken cancellationToken)
    {
        var (seen, count) = (0, 0);
        var range = KeyRange.Between(_keys.DeadKey(first), _keys.Dead.End);
        await foreach (var page in _store.KeyValues.GetPagesAsync(range, null, RequeuesAtATime, cancellationToken).ConfigureAwait(false))
        {
            DeadLetter[] letters = [.. page.KeyValues.Where(static key => QueueLayout.HasSequence(key.Key))
                .Select(static key => new DeadLetter(QueueLayout.SequenceOf(key.Key), key.Value))];
            if (letters is [var next, ..] && seen >= countMax)
            {
                return (count, next.Sequence);
            }

            var requeued = await Task.WhenAll(letters.Select(letter => RequeueAsync(letter, 0, cancellationToken))).ConfigureAwait(false);
            seen += letters.Length;
            count += requeued.Count(static isRequeued => isRequeued);
        }

        return (count, 0);
    }

    /// <summary>Older releases leave the reason of a requeued message behind. It is valid if it was written with the letter.</summary>
    private static DeadLetter ToDeadLetter(long sequence, KeyValue message, KeyValue? reason) =>
        new(sequence, message.Value) { Reason = reason?.ModRevision == message.ModRevision ? reason.Value.ToString() : null };

    private static Operation Count(KeyRange range) => Operation.GetRange(range, new RangeOptions { CountOnly = true });

    /// <summary>Returns the next number, and the revision that the tail must still have when the number is taken.</summary>
    private async Task<(long Revision, long Next)> ReadTailAsync(CancellationToken cancellationToken)
    {
        // The queue can only become shorter while the tail does not change.
        var read = _store.KeyValues.When().Then(Operation.Get(_keys.Tail));
        var answer = await (_options.LengthMax is null ? read : read.Then(Count(_keys.Ready), Count(_keys.Delayed)))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        if (_options.LengthMax is { } max && answer.Results.Skip(1).Sum(result => ((RangeResult)result).Count) >= max)
        {
            throw new QueueFullException(max);
        }

        var tail = ((GetResult)answer.Results[0]).KeyValue;
        return (tail?.ModRevision ?? 0, AtomicCounter.Read(tail) + 1);
    }
}
