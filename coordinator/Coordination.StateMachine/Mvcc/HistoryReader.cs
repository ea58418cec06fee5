using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Reads the history of a <see cref="StoreView"/> as events. The changes come from the store, because the index maps keys to revisions and
/// not the reverse. The previous versions, which the store does not return, come from the index.
/// </summary>
internal readonly struct HistoryReader(StoreView view, IStateStore store)
{
    /// <summary>The size of a change without its key and value, for the limit.</summary>
    private const int ChangeBytes = 64;

    public ApplyError Read(
        long from, int changesMax, long bytesMax, int revisionEventsMax, Func<ReadOnlySpan<byte>, bool> wants, out HistorySlice slice)
    {
        slice = from >= view.CompactRevision
            ? Collect(from, changesMax, bytesMax, revisionEventsMax, wants)
            : new HistorySlice(default, view.Revision);
        return WasComplete(from) ? ApplyError.None : ApplyError.Compacted;
    }

    public bool ReadRevision(long revision, Func<ReadOnlySpan<byte>, bool> wants, Action<KeyEvent> take)
    {
        if (revision >= view.CompactRevision && !view.Ownership.Hides(revision))
        {
            foreach (var stored in store.Scan(new Revision(revision, 0), revision))
            {
                if (wants(stored.Key.Span))
                {
                    take(ToEvent(stored));
                }
            }
        }

        return WasComplete(revision);
    }

    /// <summary>
    /// A compaction can remove records before readers see it in the index. The store gets both atomically, so its compact revision after a
    /// read tells whether all records were there.
    /// </summary>
    private bool WasComplete(long from) =>
        view.IsIntact(from) && from >= Math.Max(view.CompactRevision, store.LoadMetadata().CompactRevision);

    private HistorySlice Collect(long from, int changesMax, long bytesMax, int revisionEventsMax, Func<ReadOnlySpan<byte>, bool> wants)
    {
        var events = new List<KeyEvent>();
        var looked = 0;
        long bytes = 0;
        var (reached, earlierEvents) = (from, 0);
        foreach (var stored in store.Scan(new Revision(from, 0), view.Revision))
        {
            if (stored.Revision.Main != reached)
            {
                if (looked >= changesMax || bytes >= bytesMax)
                {
                    return new HistorySlice(events.ToArray(), stored.Revision.Main - 1);
                }

                (reached, earlierEvents) = (stored.Revision.Main, events.Count);
            }

            // Unwatched records count, too, because the scan reads them.
            looked++;
            bytes += stored.Key.Length + stored.Value.Length + ChangeBytes;
            if (!view.Ownership.Hides(reached) && wants(stored.Key.Span))
            {
                if (events.Count - earlierEvents >= revisionEventsMax)
                {
                    return new HistorySlice(events[..earlierEvents].ToArray(), reached - 1, IsBeforeLargeRevision: true);
                }

                events.Add(ToEvent(stored));
            }
        }

        return new HistorySlice(events.ToArray(), view.Revision);
    }

    private KeyEvent ToEvent(StoredVersion stored)
    {
        var revision = stored.Revision.Main;
        var newest = view.Index.Find(stored.Key.Span);
        var before = newest?.At(revision - 1);
        var isReadable = revision - 1 >= view.CompactRevision && before is { IsTombstone: false };

        // The memory of the record belongs to the scan, so share the key with the index or copy it.
        var key = newest?.Key ?? stored.Key.ToArray();
        var value = newest is not null && newest.Modified == stored.Revision && newest.CachedValue is { } cached
            ? cached
            : stored.Value.ToArray().AsMemory();
        return new KeyEvent(
            new KeyValue(key, value, stored.CreateRevision, revision, stored.Version, stored.Lease),
            new KeyVersionRef(isReadable ? before : null));
    }
}
