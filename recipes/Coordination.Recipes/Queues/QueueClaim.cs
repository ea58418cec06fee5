using System.Diagnostics;

namespace Coordination.Recipes;

/// <summary>
/// The claim of a consumer on a message: a key that is attached to the consumer's lease. Any process that knows the keys can settle the
/// message. Each way to settle it is a transaction that fails when the claim is over. Immutable.
/// </summary>
/// <param name="Store">The namespace of the queue.</param>
/// <param name="Keys">The keys of the queue.</param>
/// <param name="Message">The key of the message.</param>
/// <param name="Claim">The key of the claim.</param>
internal sealed record QueueClaim(CoordinationNamespace Store, QueueLayout Keys, Key Message, OwnedKey Claim)
{
    private const int ReasonLengthMax = 1_000;

    public long Sequence => QueueLayout.SequenceOf(Message);

    public byte Priority => QueueLayout.PriorityOf(Message);

    /// <summary>Returns whether the transaction settled the message.</summary>
    /// <remarks>
    /// When neither the claim nor the message exists, an earlier attempt whose response was lost has settled it, or another consumer.
    /// </remarks>
    public static bool IsSettled(TransactionResult settling) =>
        settling.Succeeded || ((GetResult)settling.Results[0]).KeyValue is null;

    /// <summary>Returns the lease of the claim and the content of the message; null when the claim is over.</summary>
    public async Task<(LeaseId Lease, Value Body)?> FindAsync(CancellationToken cancellationToken)
    {
        var read = await WhenHeld().Then(Operation.Get(Message), Operation.Get(Claim.Key)).CommitAsync(cancellationToken)
            .ConfigureAwait(false);
        return read is { Succeeded: true, Results: [GetResult { KeyValue: { } message }, GetResult { KeyValue: { } own }] }
            ? (own.Lease, message.Value)
            : null;
    }

    /// <summary>Deletes the message.</summary>
    public Transaction Acknowledge() =>
        Remove().Then(Operation.Delete(Keys.AttemptsKey(Sequence)), Operation.DeleteRange(Keys.Notes(Sequence)));

    /// <summary>Returns the message to its place.</summary>
    public Transaction Release() => WhenHeld().Then(Operation.Delete(Claim.Key));

    /// <summary>Returns the message to its place. The delivery does not count.</summary>
    public Transaction ReleaseUncounted() => Release().Then(Operation.Put(Keys.ReturnedKey(Sequence), ""));

    /// <summary>Delays the message until it is due.</summary>
    public Transaction Delay(DateTimeOffset due, Value body) =>
        Remove().Then(Operation.Put(Keys.DelayedKey(due, Priority, Sequence), body));

    /// <summary>Adds the reason for a failed delivery to a transaction that releases or delays the message.</summary>
    public Transaction WithError(Transaction returning, string? reason) =>
        string.IsNullOrEmpty(reason) ? returning : returning.Then(Operation.Put(Keys.ErrorKey(Sequence), Shorten(reason)));

    /// <summary>Moves the message to the dead letters.</summary>
    /// <param name="body">The content of the message.</param>
    /// <param name="reason">The reason; null if it is unknown.</param>
    public Transaction DeadLetter(Value body, string? reason = null)
    {
        var moving = Acknowledge().Then(Operation.Put(Keys.DeadKey(Sequence), body));
        return reason is null ? moving : moving.Then(Operation.Put(Keys.ReasonKey(Sequence), Shorten(reason)));
    }

    public static string Shorten(string reason) => reason.Length <= ReasonLengthMax
        ? reason
        : $"{reason.AsSpan(0, ReasonLengthMax - (char.IsHighSurrogate(reason[ReasonLengthMax - 1]) ? 1 : 0))}...";

    private Transaction WhenHeld() => Store.KeyValues.When(Claim.ExistsCondition).Else(Operation.Get(Message));

    private Transaction Remove() => WhenHeld().Then(Operation.Delete(Message), Operation.Delete(Claim.Key));
}

/// <summary>A message that was just claimed.</summary>
/// <param name="Claim">The claim.</param>
/// <param name="Body">The content of the message.</param>
/// <param name="Attempt">The number of deliveries that count, including this one.</param>
/// <param name="Trace">The trace that the message belongs to.</param>
internal sealed record ClaimedMessage(QueueClaim Claim, Value Body, long Attempt, ActivityContext Trace);
