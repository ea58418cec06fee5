namespace Coordination.Recipes;

/// <summary>
/// Waits until enough keys ahead of a waiter are deleted that it may be at the head. The keys are not adjacent, so one watch for them sees
/// every deletion in the queue. A long queue avoids that: a waiter cannot be at the head before one of the last <c>permits</c> keys ahead
/// is deleted, and watches only these. Stateless and thread-safe.
/// </summary>
/// <param name="store">The namespace of the keys.</param>
/// <param name="ahead">The range of the keys.</param>
/// <param name="permits">The number of waiters that can be at the head at the same time.</param>
internal sealed class DepartureWatch(CoordinationNamespace store, KeyRange ahead, int permits)
{
    /// <summary>The number of keys ahead from which separate watches cost less than the events of one.</summary>
    private const int LongQueueMin = 64;

    private const int SeparateWatchesMax = 16;

    /// <summary>Gets the number of keys ahead that <see cref="WaitAsync"/> needs; 0 for all.</summary>
    public int KeysNeeded => permits == 1 ? 1 : permits <= SeparateWatchesMax ? LongQueueMin : 0;

    /// <summary>Returns when the caller must read its status again.</summary>
    /// <param name="before">The keys ahead, the last one first; at least as many as permits.</param>
    /// <param name="from">The first revision after the read of the keys.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="CompactedException">The watch has missed changes.</exception>
    public async Task WaitAsync(IReadOnlyList<KeyValue> before, long from, CancellationToken cancellationToken)
    {
        if (permits == 1 || before.Count != KeysNeeded)
        {
            await WatchAsync([.. before.Select(static key => key.Key)], permits, from, cancellationToken).ConfigureAwait(false);
            return;
        }

        using var others = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] watches = [.. before.Take(permits).Select(key => WatchAsync([key.Key], 1, from, others.Token))];
        var first = await Task.WhenAny(watches).ConfigureAwait(false);
        await others.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(watches).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    /// <summary>Waits until fewer than <paramref name="count"/> of the keys are left.</summary>
    private async Task WatchAsync(HashSet<Key> left, int count, long from, CancellationToken cancellationToken)
    {
        // A key also leaves when it loses its lease. A watch of the whole queue does without that, because every entry is a put.
        var options = new WatchOptions { StartRevision = from, DeletionsOnly = left.Count > 1, IsUrgent = true };
        var watch = store.Watches.WatchRangeAsync(left.Count == 1 ? KeyRange.Of(left.First()) : ahead, options, cancellationToken);
        await foreach (var batch in watch.ConfigureAwait(false))
        {
            left.ExceptWith(batch.Events.Select(static change => change.KeyValue)
                .Where(static key => key.Lease == LeaseId.None).Select(static key => key.Key));
            if (left.Count < count)
            {
                return;
            }
        }
    }
}
