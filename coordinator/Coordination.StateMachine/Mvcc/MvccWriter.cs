using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// Changes keys, one write at a time. All changes of a write have the same new revision. <see cref="PartitionState"/> calls it on the
/// applying thread. Between <see cref="Begin"/> and <see cref="End"/>, reads include the changes of the current write.
/// </summary>
internal sealed class MvccWriter(IStateStore store, ValueCache values, LeaseTable leases, StateChanges changes)
{
    /// <summary>The number of events of a write after which its deletions get none. An event takes as much memory as a deletion.</summary>
    private const int EventsMax = 10_000;

    private readonly KeyTree _tree = new();
    private readonly List<KeyEvent> _events = [];
    private List<KeyVersion> _linked = [];
    private List<KeyVersion> _published = [];
    private int _changesInWrite;

    /// <summary>Gets the current revision.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>Gets the progress of compaction.</summary>
    public CompactionMark Compaction { get; } = new();

    /// <summary>Gets the oldest readable revision.</summary>
    public long CompactRevision
    {
        get => Compaction.Revision;
        set => Compaction.Revision = value;
    }

    /// <summary>
    /// Gets or sets the revision after which compacted changes stay in the store, because another partition still copies them.
    /// </summary>
    public long HoldRevision { get; set; } = long.MaxValue;

    /// <summary>Gets the revision up to which superseded versions can be removed from the store.</summary>
    public long RemovalRevision => Math.Min(CompactRevision, HoldRevision);

    /// <summary>Gets the revision for reads and response headers inside the current write.</summary>
    public long RevisionInWrite => _changesInWrite > 0 ? Revision + 1 : Revision;

    /// <summary>Gets the changes of the last write, in order. They are valid until the next write begins.</summary>
    public IReadOnlyList<KeyEvent> Events => _events;

    /// <summary>Gets a value that indicates whether the last write deleted so many keys that <see cref="Events"/> lacks some.</summary>
    public bool LacksEvents { get; private set; }

    /// <summary>Gets the last revision that had a deletion in the store and not in the index when the state was restored.</summary>
    public long UnindexedRevision { get; private set; }

    /// <summary>Gets or sets the greatest sub revision of a joined key that this partition has ever stored.</summary>
    public int JoinedSub { get; set; } = Mvcc.Revision.JoinedSubMin - 1;

    public KeyTree Tree => _tree;

    /// <summary>Gets the superseded versions that are not with their keys any more.</summary>
    public VersionArchive Archive { get; } = new();

    /// <summary>Gets the view for reads inside the current write.</summary>
    public StoreView ViewInWrite => new(_tree.View(), store, values, RevisionInWrite, Compaction);

    /// <summary>Restores the stored versions, in order of revision.</summary>
    /// <returns>The number of versions.</returns>
    public long Restore(IEnumerable<StoredVersion> versions, long revision)
    {
        Revision = revision;
        long count = 0;
        var chunks = new SharedChunks();
        foreach (var stored in versions)
        {
            var slot = _tree.Locate(stored.Key.Span);
            var newest = slot.Newest;
            count++;

            // An earlier release that restores a snapshot keeps these sub revisions, but does not write the row about them.
            JoinedSub = Math.Max(JoinedSub, stored.Revision.Sub);
            if (newest is null && stored.Version == 0)
            {
                // What was deleted is compacted. Only watches still need the deletion.
                UnindexedRevision = stored.Revision.Main;
                continue;
            }

            var key = newest?.Key ?? stored.Key.ToArray();
            var value = values.HasRoom
                ? values.Keep(chunks.Copy(stored.Value.Span))
                : new ValuePlace(null, 0, stored.Value.Length);
            var version = new KeyVersion(
                key, stored.Revision, stored.CreateRevision, stored.Version, stored.Lease, newest, value, Archive);
            _tree.Set(slot, version);
            version.CutPrevious();
        }

        // Only the newest version of a key has its current lease. Older ones may refer to leases that no longer exist.
        var cursor = _tree.View().Scan(KeyRange.Between([], null));
        while (cursor.MoveNext())
        {
            // The lease of a tombstone is 0.
            leases.Move(cursor.Current.Key, 0, cursor.Current.Lease);
        }

        return count;
    }

    public void Begin()
    {
        _events.ClearAndShrink();
        LacksEvents = false;
        _changesInWrite = 0;
    }

    /// <summary>Ends the write. The revision increases if the write changed anything.</summary>
    public void End() => Revision = RevisionInWrite;

    /// <summary>
    /// Releases the superseded versions of the previous commit, after the changes of another one have been published. Readers of older
    /// views get their values from the store.
    /// </summary>
    public void OnPublished()
    {
        Release(_published);
        (_linked, _published) = (_published, _linked);
        if (_published.Count > EventsMax)
        {
            // They take too much memory to wait for the next commit, which may be far off.
            Release(_published);
        }
    }

    /// <summary>Skips to a later revision without a write.</summary>
    public void SkipTo(long revision)
    {
        Invariant.Check(_changesInWrite == 0 && revision >= Revision, $"Revision {Revision} cannot be followed by {revision}.");
        Revision = revision;
    }

    /// <summary>Returns the current version of a key, or null if the key does not exist.</summary>
    public KeyVersion? FindExisting(ReadOnlySpan<byte> key) =>
        _tree.View().Find(key) is { IsTombstone: false } version ? version : null;

    /// <summary>Writes a key. The value is cached without a copy, so it must not change.</summary>
    public void Put(byte[] key, ReadOnlyMemory<byte> value, long lease) => Put(key, key, value, lease);

    /// <summary>Writes a key. If the index lacks it, it keeps <paramref name="array"/>, or else a copy.</summary>
    public void Put(ReadOnlySpan<byte> key, byte[]? array, ReadOnlyMemory<byte> value, long lease)
    {
        var slot = _tree.Locate(key);
        var newest = slot.Newest;
        var existing = newest is { IsTombstone: false } ? newest : null;
        var revision = NextChange();
        var version = new KeyVersion(
            newest?.Key ?? array ?? key.ToArray(),
            revision,
            existing?.CreateRevision ?? revision.Main,
            (existing?.Version ?? 0) + 1,
            lease,
            newest,
            values.Keep(value, key.Length),
            Archive);
        leases.Move(version.Key, existing?.Lease ?? 0, lease);
        Set(slot, version);
        AddEvent(version, existing);
    }

    /// <summary>Deletes an existing key.</summary>
    public void Delete(KeyVersion existing) => Delete(_tree.Locate(existing.Key), existing);

    /// <summary>Deletes a key. Returns false if it does not exist.</summary>
    public bool TryDelete(ReadOnlySpan<byte> key)
    {
        if (_tree.Locate(key) is not { Newest: { IsTombstone: false } existing } slot)
        {
            return false;
        }

        Delete(slot, existing);
        return true;
    }

    /// <summary>Deletes an existing key without an event, because it moved to another partition.</summary>
    public void DeleteHidden(KeyVersion existing) => AddTombstone(_tree.Locate(existing.Key), existing);

    /// <summary>Adds a key from another partition unchanged, in place of its history. It must not exist. Returns the key.</summary>
    public byte[] Receive(StoredVersion received)
    {
        var key = received.Key.ToArray();
        var slot = _tree.Locate(key);
        Invariant.Check(slot.Newest is null or { IsTombstone: true }, $"A key of revision {received.Revision} was received twice.");
        var value = values.Keep(received.Value, key.Length);
        var version = new KeyVersion(
            key, received.Revision, received.CreateRevision, received.Version, received.Lease, null, value, Archive);
        leases.Move(key, 0, received.Lease);
        _tree.Set(slot, version);
        changes.AddReceived(received with { Key = key });
        return key;
    }

    /// <summary>Returns the existing keys of a range, in order.</summary>
    public List<KeyVersion> Existing(KeyRange range)
    {
        var found = new List<KeyVersion>();
        if (range.IsSingleKey)
        {
            if (FindExisting(range.Start) is { } only)
            {
                found.Add(only);
            }

            return found;
        }

        found.Capacity = (int)_tree.View().CountLive(range);
        var cursor = _tree.View().Scan(range);
        while (cursor.MoveNext())
        {
            if (!cursor.Current.IsTombstone)
            {
                found.Add(cursor.Current);
            }
        }

        return found;
    }

    /// <summary>Returns a version with its value.</summary>
    public KeyValue Load(KeyVersion version)
    {
        var value = values.Find(version);
        Invariant.Check(value is not null, $"The store has no value for revision {version.Modified}, which is not compacted.");
        return new KeyValue(
            version.Key, value.Value, version.CreateRevision, version.Modified.Main, version.Version, version.Lease);
    }

    private static void Release(List<KeyVersion> versions)
    {
        foreach (var version in versions)
        {
            version.CutPrevious();
        }

        versions.ClearAndShrink();
    }

    private void Set(KeySlot slot, KeyVersion version)
    {
        _tree.Set(slot, version);
        changes.Add(version);
        if (version.CanCutPrevious)
        {
            _linked.Add(version);
        }
    }

    private Revision NextChange() => new(Revision + 1, _changesInWrite++);

    private void Delete(KeySlot slot, KeyVersion existing)
    {
        var tombstone = AddTombstone(slot, existing);
        if (_events.Count < EventsMax)
        {
            AddEvent(tombstone, existing);
        }
        else
        {
            LacksEvents = true;
        }
    }

    private KeyVersion AddTombstone(KeySlot slot, KeyVersion existing)
    {
        var tombstone = new KeyVersion(existing.Key, NextChange(), 0, 0, 0, existing, value: default, Archive);
        leases.Move(existing.Key, existing.Lease, 0);
        Set(slot, tombstone);
        return tombstone;
    }

    private void AddEvent(KeyVersion version, KeyVersion? before) => _events.Add(new KeyEvent(Load(version), new KeyVersionRef(before)));
}
