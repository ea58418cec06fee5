namespace Coordination.Recipes;

/// <summary>Waits until a key meets a condition.</summary>
internal static class KeyWait
{
    /// <summary>
    /// Returns as soon as the key has met the condition, even if only for a moment. Survives broken connections and restarts of servers. A
    /// state that is compacted before the watch returns it, or that the store loses, is missed.
    /// </summary>
    /// <param name="store">The namespace of the key.</param>
    /// <param name="key">The key.</param>
    /// <param name="isReached">The condition.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="seen">The revision up to which the condition is known not to be met; 0 to read the key first.</param>
    /// <param name="onRead">Called after each read, for a caller that polls while servers decline the watch. The wait then throws.</param>
    public static async Task<KeyValue?> UntilAsync(
        CoordinationNamespace store, Key key, Predicate<KeyValue?> isReached, CancellationToken cancellationToken, long seen = 0,
        Func<CancellationToken, Task>? onRead = null)
    {
        // Unknown if the caller has read the key.
        IReadOnlyList<KeyValue>? known = null;
        while (true)
        {
            if (seen == 0)
            {
                var found = await Retry.UntilAnsweredAsync(
                    token => store.KeyValues.GetAsync(key, cancellationToken: token), cancellationToken).ConfigureAwait(false);
                if (isReached(found.KeyValue))
                {
                    return found.KeyValue;
                }

                await (onRead?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
                seen = found.Revision;
                known = found.KeyValue is null ? [] : [found.KeyValue];
            }

            try
            {
                var options = new WatchOptions
                {
                    StartRevision = seen + 1,
                    EndsWhenDeclined = onRead is not null,
                    HasHistory = known is null
                        ? null
                        : (revision, token) => KnownHistory.IsSameAsync(store.KeyValues, KeyRange.Of(key), known, revision, token),
                };
                await foreach (var batch in store.Watches.WatchAsync(key, options, cancellationToken).ConfigureAwait(false))
                {
                    var after = batch.Events[^1].Kind == WatchEventKind.Put ? batch.Events[^1].KeyValue : null;
                    if (isReached(after))
                    {
                        return after;
                    }

                    known = after is null ? [] : [after];
                }
            }
            catch (CompactedException)
            {
                // Read the current state.
                seen = 0;
            }
        }
    }
}
