using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Coordination.Client;

/// <summary>
/// Follows the keys with a prefix: returns the existing keys, then the changes of each revision. Waits while no server can be reached, also
/// before the first item. If the watch missed changes because of a compaction, or the store has lost data, the keys are read again and the
/// difference is returned as one change. The reader then has the current state, but can miss keys that were created and deleted in between.
/// Stateless and thread-safe.
/// </summary>
internal static class PrefixFeed
{
    /// <summary>Streams the changes until it is cancelled or a server refuses the read.</summary>
    /// <param name="store">The namespace of the keys.</param>
    /// <param name="prefix">The prefix.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <param name="hasOtherKeys">
    /// Returns whether the store still has the other keys that the reader knows. Called after a broken connection. Null if there are none.
    /// </param>
    /// <param name="limits">Creates the limit for the memory of the keys; null for that of the client.</param>
    public static async IAsyncEnumerable<PrefixChange> FollowAsync(
        CoordinationNamespace store, Key prefix, [EnumeratorCancellation] CancellationToken cancellationToken,
        Func<CancellationToken, Task<bool>>? hasOtherKeys = null, Func<IFeedLimit>? limits = null)
    {
        using var limit = (limits ?? store.FeedLimits)?.Invoke();
        var range = KeyRange.Prefix(prefix);
        var readTimestamp = Stopwatch.GetTimestamp();
        var change = await ReadAllAsync().ConfigureAwait(false);
        var known = change.Keys;
        yield return change;
        while (true)
        {
            var lastRead = (Term: change.ReadTerm, change.Revision, Timestamp: readTimestamp);
            var options = new WatchOptions
            {
                StartRevision = known.Revision + 1,
                ReadTimestamp = readTimestamp,
                HasHistory = async (revision, token) =>
                    (limit is { IsComplete: false }
                        || await KnownHistory.IsSameAsync(store.KeyValues, range, known.KeyValues, revision, token).ConfigureAwait(false))
                    && (hasOtherKeys is null || await hasOtherKeys(token).ConfigureAwait(false)),
            };
            var watch = store.Watches.WatchRangeAsync(range, options, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using var disposal = watch.ConfigureAwait(false);
            CompactedException? end = null;
            while (limit is not { NeedsReload: true } && (end = await MoveNextAsync(watch).ConfigureAwait(false)) is null)
            {
                (known, var changes) = known.After(watch.Current, limit);
                yield return change = new PrefixChange(known, changes);
            }

            readTimestamp = Stopwatch.GetTimestamp();
            change = await ReadAllAsync().ConfigureAwait(false);
            var missed = change with
            {
                Changes = [.. change.Keys.Since(known).OrderBy(static key => key.After is not null)],

                // A restore, and the repair of a partition, raise the revision and compact. So the watch cannot compare the history.
                HasLostData = end is { HasLostData: true } || RevisionLeap.IsRestoreBetween(lastRead.Term, change.ReadTerm)
                    || RevisionLeap.IsLeap(change.Revision - lastRead.Revision, Stopwatch.GetElapsedTime(lastRead.Timestamp)),
            };
            known = change.Keys;
            if (missed.HasLostData || missed.Changes.Count > 0)
            {
                yield return missed;
            }
        }

        Task<PrefixChange> ReadAllAsync() => Retry.UntilAnsweredAsync(token => ReadAsync(store, range, limit, token), cancellationToken);
    }

    private static async Task<PrefixChange> ReadAsync(
        CoordinationNamespace store, KeyRange range, IFeedLimit? limit, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                limit?.Clear();
                List<KeyValue> keys = [];
                var (revision, term) = (0L, 0UL);
                await foreach (var page in store.KeyValues.GetPagesAsync(range, cancellationToken: cancellationToken).ConfigureAwait(false))
                {
                    (revision, term) = (page.SnapshotRevision, page.Term);
                    keys.AddRange(limit is null ? page.KeyValues : page.KeyValues.Select(limit.Add).OfType<KeyValue>());
                }

                return PrefixChange.First(keys, revision) with { ReadTerm = term };
            }
            catch (CompactedException)
            {
                // The revision was compacted between two pages. Start again at the current one.
            }
        }
    }

    /// <summary>Returns the exception if the next changes have been compacted or lost. A watch has no other normal end.</summary>
    private static async Task<CompactedException?> MoveNextAsync(IAsyncEnumerator<WatchBatch> watch)
    {
        try
        {
            await watch.MoveNextAsync().ConfigureAwait(false);
            return null;
        }
        catch (CompactedException end)
        {
            return end;
        }
    }
}
