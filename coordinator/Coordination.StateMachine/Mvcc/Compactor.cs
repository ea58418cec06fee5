using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Removes compacted history from the store, in slices between commands, so that a large compaction does not delay writes. It reads the
/// changes up to the compact revision in order. A change is kept only if it is the last one of its key up to that revision, and not a
/// deletion. The progress differs between replicas, which has no visible effect, because the removed history is not readable any more.
/// </summary>
/// <remarks>
/// A deletion exactly at the compact revision is kept, although no range can return it: a watch may start there and must receive it (etcd
/// issues 18089 and 19179). It is only in the store, because the index would need as much memory for it as for a key. The next compaction
/// removes it, so each run starts again at the revision where the previous one ended. While
/// another partition still has to copy moved keys, their last revision here limits the removal (<see cref="MvccWriter.RemovalRevision"/>).
/// That revision is never below the removed ones.
/// </remarks>
internal sealed class Compactor(IStateStore store, MvccWriter writer, StateChanges changes)
{
    /// <summary>Each 16 KiB of a record counts as an additional change, because a slice reads all of it.</summary>
    public const int BytesPerChange = 16 << 10;

    private long _removedRevision;

    /// <summary>The present run removes history up to this revision. A later compaction waits for its end.</summary>
    private long _target;

    /// <summary>Where the present run started. Each key has at most one change before it, the one that was current there.</summary>
    private long _start;

    /// <summary>The change at which the last slice stopped, possibly inside a revision; null to continue at the removed revision.</summary>
    private Revision? _next;

    /// <summary>The last revision that slices had examined before a join. A second join cannot tell that from the next change.</summary>
    private long _examinedRevision;

    /// <summary>Gets or sets the revision up to which superseded changes are removed. Deletions are removed only before it.</summary>
    public long RemovedRevision
    {
        get => _removedRevision;
        set => (_start, _removedRevision, _next) = (value, value, null);
    }

    /// <summary>Gets a value that indicates whether history is waiting for removal.</summary>
    public bool HasWork => _removedRevision < writer.RemovalRevision;

    /// <summary>Examines up to <paramref name="changesMax"/> changes, and removes the superseded ones.</summary>
    /// <param name="changesMax">The number of changes after which to stop.</param>
    /// <param name="committedRevision">
    /// The last revision in the store. Changes that were compacted before they were committed are left for a later slice.
    /// </param>
    public void RunSlice(long changesMax, long committedRevision)
    {
        if (changes.Received.Count > 0)
        {
            // Joined keys have old revisions. The slice must not pass them before they are in the store.
            return;
        }

        if (_removedRevision >= _target)
        {
            _start = _removedRevision;
            _next = null;
            _target = writer.RemovalRevision;
        }

        var looked = 0L;
        var last = Math.Min(_target, committedRevision);
        writer.Compaction.RemovalRevision = _target;
        foreach (var stored in store.Scan(_next ?? new Revision(_removedRevision, 0), last))
        {
            if (looked >= changesMax)
            {
                _next = stored.Revision;
                _removedRevision = Math.Max(_removedRevision, stored.Revision.Main - 1);
                return;
            }

            looked += 1 + ((stored.Key.Length + stored.Value.Length) / BytesPerChange);
            Consider(stored);
        }

        _next = null;
        _removedRevision = Math.Max(_removedRevision, last);
        if (_removedRevision >= _target)
        {
            // Not earlier, because the run looked for the versions from its start.
            writer.Archive.RemoveBefore(_target);
        }
    }

    /// <summary>
    /// Removes earlier records of keys that return from another partition. Call it before the keys replace their history in the index.
    /// The next slices remove the other records of that history.
    /// </summary>
    /// <param name="keys">The keys, in order.</param>
    public void RemoveReplaced(IReadOnlyList<StoredVersion> keys)
    {
        var removed = new SortedSet<Revision>();
        var names = new SortedSet<byte[]>(keys.Select(static key => key.Key.ToArray()), ByteOrder.Instance);
        foreach (var key in keys)
        {
            if (writer.Tree.View().Find(key.Key.Span) is not { } newest)
            {
                continue;
            }

            // The deletion with which the key left can be later than its last change. A restart would then delete the key again.
            if (newest.Modified.Main > key.Revision.Main)
            {
                removed.Add(newest.Modified);
            }

            // Slices find the records that they have passed only through the index.
            long[] passed = _removedRevision < _target ? [_start, _removedRevision] : [_removedRevision];
            foreach (var revision in passed)
            {
                if (newest.FindPacked(revision) is { } kept)
                {
                    removed.Add(kept.Modified);
                }
            }
        }

        // The next slice examines the whole revision again in which the last one stopped.
        _examinedRevision = Math.Max(_examinedRevision, _next?.Main ?? _removedRevision);
        _next = null;

        // Some deletions are only in the store: those at the end of a run, and those of a run that a restart has interrupted.
        foreach (var stored in store.Scan(new Revision(_removedRevision, 0), Math.Max(_examinedRevision, writer.UnindexedRevision)))
        {
            if (stored.Version == 0 && names.Contains(stored.Key.ToArray()))
            {
                removed.Add(stored.Revision);
            }
        }

        foreach (var revision in removed)
        {
            changes.Remove(revision);
        }
    }

    private void Consider(StoredVersion stored)
    {
        var newest = writer.Tree.View().Find(stored.Key.Span);
        var isDeletionAtTarget = stored.Version == 0 && stored.Revision.Main == _target;
        if (newest?.FindPacked(_target) is not { } kept || kept.Modified != stored.Revision)
        {
            // If a restart has interrupted this run, the index may not have the deletion any more.
            if (!isDeletionAtTarget)
            {
                changes.Remove(stored.Revision);
            }

            return;
        }

        // This change is the last one of its key up to the compact revision. Nothing before it is needed, nor is the change itself if it is
        // an earlier deletion. What was before it was removed when this run came past, except for a change that earlier runs had to keep.
        if (newest.FindPacked(_start) is { } before && before.Modified < kept.Modified && before.Modified.Main < _start)
        {
            changes.Remove(before.Modified);
        }

        newest.RemoveBefore(kept.Modified.Main);
        if (kept.Version != 0)
        {
            return;
        }

        if (!isDeletionAtTarget)
        {
            changes.Remove(stored.Revision);
        }

        if (newest.Modified == kept.Modified)
        {
            writer.Tree.Remove(newest.Key);
        }
    }
}
