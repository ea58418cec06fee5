namespace Coordination.Recipes;

/// <summary>A message with the state of its deliveries.</summary>
/// <param name="Message">The key of the message, with its content.</param>
/// <param name="IsClaimed">Whether a consumer has it.</param>
/// <param name="Attempts">The number of deliveries that count.</param>
/// <param name="Delivered">The revision of the last delivery; 0 for none.</param>
/// <param name="Error">Why the last failed delivery failed, or why it is a dead letter; null if that is unknown.</param>
internal sealed record BrowsedMessage(KeyValue Message, bool IsClaimed, long Attempts, long Delivered, string? Error);

/// <summary>The first messages of a queue.</summary>
/// <param name="Ready">The ready and the claimed ones.</param>
/// <param name="Delayed">The delayed ones.</param>
/// <param name="Dead">The dead letters.</param>
/// <param name="Now">The queue's time, to which the delays refer.</param>
internal sealed record BrowsedQueue(
    IReadOnlyList<BrowsedMessage> Ready, IReadOnlyList<BrowsedMessage> Delayed, IReadOnlyList<BrowsedMessage> Dead, DateTimeOffset Now);

/// <summary>Reads the messages of a queue for people, and claims none. Thread-safe.</summary>
internal sealed class QueueBrowser(CoordinationNamespace store, QueueLayout keys, QueueClock clock)
{
    private const int KeysPerMessage = 5;

    /// <summary>A transaction has at most 128 operations by default.</summary>
    private const int MessagesPerRead = 25;

    /// <summary>Returns the first messages of each state. The state of their deliveries can be slightly newer than the lists.</summary>
    public async Task<BrowsedQueue> ReadAsync(int limit, CancellationToken cancellationToken)
    {
        var first = new RangeOptions { Limit = limit };
        var lists = await store.KeyValues.When()
            .Then(Operation.GetRange(keys.Ready, first), Operation.GetRange(keys.Delayed, first), Operation.GetRange(keys.Dead, first))
            .Then(Operation.Get(keys.Clock))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        return new BrowsedQueue(
            await DescribeAsync(lists.Results[0], QueueLayout.IsReady).ConfigureAwait(false),
            await DescribeAsync(lists.Results[1], QueueLayout.IsDelayed).ConfigureAwait(false),
            await DescribeAsync(lists.Results[2], QueueLayout.HasSequence).ConfigureAwait(false),
            await clock.GetNowAsync(((GetResult)lists.Results[3]).KeyValue, cancellationToken).ConfigureAwait(false));

        async Task<IReadOnlyList<BrowsedMessage>> DescribeAsync(object list, Func<Key, bool> isMessage)
        {
            List<BrowsedMessage> described = [];
            foreach (var messages in ((RangeResult)list).KeyValues.Where(key => isMessage(key.Key)).Chunk(MessagesPerRead))
            {
                var read = await store.KeyValues.When().Then([.. messages.SelectMany(ReadsOf)])
                    .CommitAsync(cancellationToken).ConfigureAwait(false);
                var found = read.Results.Select(static result => ((GetResult)result).KeyValue).Chunk(KeysPerMessage);
                described.AddRange(messages.Zip(found, Describe));
            }

            return described;
        }
    }

    private static BrowsedMessage Describe(KeyValue message, KeyValue?[] found)
    {
        var (claim, attempts, returned, error, reason) = (found[0], found[1], found[2], found[3], found[4]);
        return new BrowsedMessage(
            message, claim is not null, (attempts?.Version ?? 0) - (returned?.Version ?? 0), attempts?.ModRevision ?? 0,
            (reason?.ModRevision == message.ModRevision ? reason : error)?.Value.ToString() is { } text ? QueueClaim.Shorten(text) : null);
    }

    private IEnumerable<Operation> ReadsOf(KeyValue message)
    {
        var number = QueueLayout.SequenceOf(message.Key);
        Key[] read =
            [keys.ClaimKey(number), keys.AttemptsKey(number), keys.ReturnedKey(number), keys.ErrorKey(number), keys.ReasonKey(number)];
        return read.Select(static key => Operation.Get(key));
    }
}
