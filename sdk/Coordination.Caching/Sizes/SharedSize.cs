using Microsoft.Extensions.Logging;

namespace Coordination.Caching;

/// <summary>
/// Reserves space in the <see cref="SizeLedger"/> of a prefix, and keeps the ledger up to date: it adds marks, measures the keys in the
/// background, and frees the history that the store has compacted. It never compacts, because the history of the store also belongs to
/// other applications. Thread-safe.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The prefix of the keys that count.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class SharedSize(CoordinationNamespace store, Key prefix, TimeProvider time, ILogger logger)
{
    /// <summary>The size of a change of the ledger itself.</summary>
    private const int LedgerBytes = 1024;

    /// <summary>The number of marks while the writes add up to the limit.</summary>
    private const int MarksPerLimit = 8;

    private const int PageBytes = 4 * 1024 * 1024;
    private const int PageKeysMin = 4;
    private const int PageKeysMax = 2000;

    /// <summary>The time between two measurements while the limit is reached.</summary>
    private static readonly TimeSpan MarkInterval = TimeSpan.FromMinutes(1);

    /// <summary>No text has the first byte, so no entry can have this key.</summary>
    private readonly Key _key = prefix.Append((byte[])[0xFF, .. "size"u8]);

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Reserves as many of the wanted bytes as fit the limit, and returns their number; 0 if the needed ones do not.</summary>
    public async Task<long> ReserveAsync(long needed, long wanted, long bytesMax)
    {
        // Each repetition means that another instance has succeeded.
        while (true)
        {
            var found = await store.KeyValues.GetAsync(_key).ConfigureAwait(false);
            var stored = SizeLedger.Read(found.KeyValue?.Value ?? default);
            var ledger = stored.Used + wanted > bytesMax / 2 ? await FreeAsync(stored).ConfigureAwait(false) : stored;
            var room = bytesMax - Math.Max(0, ledger.Used) - LedgerBytes;
            var granted = room < needed ? 0 : Math.Min(wanted, room);
            var mark = await FindDueMarkAsync(ledger, found.Revision, bytesMax, isFull: granted == 0).ConfigureAwait(false);
            ledger = mark is null ? ledger : ledger.With(mark);
            ledger = granted == 0 ? ledger : ledger with { Reserved = ledger.Reserved + granted + LedgerBytes };
            if (ledger == stored || await TryWriteAsync(ledger, found).ConfigureAwait(false))
            {
                _ = mark is null ? Task.CompletedTask : MeasureAsync(mark);
                return granted;
            }
        }
    }

    /// <summary>
    /// Frees the history that is compacted. Automatic compaction runs only when the store needs the space, which can be never.
    /// So the history that such a store may compact also counts as free.
    /// </summary>
    private async Task<SizeLedger> FreeAsync(SizeLedger ledger)
    {
        var kept = ledger.Marks.IsEmpty ? null : await store.KeyValues.FindSelfCompactionAsync().ConfigureAwait(false);
        while (ledger.Marks is [var first, ..]
            && (Now - first.Time >= kept?.TotalMilliseconds || await IsCompactedAsync(first.Revision).ConfigureAwait(false)))
        {
            if (!first.IsMeasured && Now - first.Time < MarkInterval.TotalMilliseconds)
            {
                // The measurement still runs.
                break;
            }

            ledger = ledger.WithoutFirstMark();
        }

        return ledger;
    }

    private async Task<bool> IsCompactedAsync(long revision)
    {
        try
        {
            await store.KeyValues.GetAsync(_key, new ReadOptions { Revision = revision, KeysOnly = true }).ConfigureAwait(false);
            return false;
        }
        catch (CoordinationException gone) when (gone.Error is CoordinationError.Compacted or CoordinationError.FutureRevision)
        {
            // A future revision is one of another store, from which the keys were copied without their history.
            return true;
        }
    }

    /// <summary>Only a change of the keys causes a new mark, so that refused writes add nothing to the store.</summary>
    private async Task<SizeLedger.Mark?> FindDueMarkAsync(SizeLedger ledger, long revision, long bytesMax, bool isFull)
    {
        var last = ledger.Marks.LastOrDefault();
        var hasGrown = ledger.Reserved - ledger.ReservedAtLastMark >= bytesMax / MarksPerLimit;
        if (!hasGrown && (!isFull || (last is not null && Math.Abs(Now - last.Time) < MarkInterval.TotalMilliseconds)))
        {
            return null;
        }

        var keys = await store.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), new RangeOptions { CountOnly = true })
            .ConfigureAwait(false);
        return last is { IsMeasured: true } && last.Reserved == ledger.Reserved && last.Keys == keys.Count
            ? null
            : new SizeLedger.Mark(revision, Now, ledger.Reserved, keys.Count);
    }

    private async Task MeasureAsync(SizeLedger.Mark mark)
    {
        try
        {
            var measured = mark with { Bytes = await ReadSizeAsync().ConfigureAwait(false) };
            GetResult found;
            SizeLedger ledger;
            do
            {
                found = await store.KeyValues.GetAsync(_key).ConfigureAwait(false);
                ledger = SizeLedger.Read(found.KeyValue?.Value ?? default);
            }
            while (ledger.Marks.Contains(mark)
                && !await TryWriteAsync(ledger with { Marks = ledger.Marks.Replace(mark, measured) }, found).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            // The store is away, or the client was disposed. This mark frees nothing, and a later one replaces it.
            LogNotMeasured(logger, prefix, failure.Message);
        }
    }

    /// <summary>Reads the current keys and not those of a revision, which can be compacted before the last page.</summary>
    private async Task<long> ReadSizeAsync()
    {
        var (total, start, limit) = (0L, prefix.IsEmpty ? prefix.Next() : prefix, (long)PageKeysMin);
        while (true)
        {
            var page = await store.KeyValues.GetRangeAsync(KeyRange.Between(start, _key), new RangeOptions { Limit = limit })
                .ConfigureAwait(false);
            var bytes = page.KeyValues.Sum(static found => StoredSize.OfKey(found.Key, found.Value.Bytes.Length));
            total += bytes;
            if (!page.HasMore)
            {
                return total;
            }

            start = page.KeyValues[^1].Key.Next();
            limit = Math.Clamp(limit * PageBytes / bytes, PageKeysMin, Math.Min(4 * limit, PageKeysMax));
        }
    }

    private async Task<bool> TryWriteAsync(SizeLedger ledger, GetResult read) => (await store.KeyValues
        .When(Condition.ModRevision(_key, Comparison.Equal, read.KeyValue?.ModRevision ?? 0))
        .Then(Operation.Put(_key, ledger.Write()))
        .CommitAsync().ConfigureAwait(false)).Succeeded;

    [LoggerMessage(EventId = 22, Level = LogLevel.Debug, Message = "Could not measure the keys of '{Prefix}': {Reason}")]
    private static partial void LogNotMeasured(ILogger logger, Key prefix, string reason);
}
