using System.Collections.Immutable;
using System.ComponentModel;

namespace Coordination.Client;

/// <summary>
/// The keys of a <see cref="KeyCache"/> at one revision. Immutable: it does not change when the cache does, and reading it needs no lock
/// and no call. Thread-safe.
/// </summary>
public sealed class CacheSnapshot
{
    private static readonly IComparer<KeyValue> ByKey = Comparer<KeyValue>.Create(static (left, right) => left.Key.CompareTo(right.Key));

    private readonly ImmutableSortedSet<KeyValue> _keys;

    private CacheSnapshot(ImmutableSortedSet<KeyValue> keys, long revision)
    {
        _keys = keys;
        Revision = revision;
    }

    /// <summary>Gets the revision. The snapshot includes every change of the keys up to it, and none after it.</summary>
    public long Revision { get; }

    /// <summary>Gets the number of keys.</summary>
    public int Count => _keys.Count;

    /// <summary>Gets the keys and values, in bytewise order.</summary>
    public IReadOnlyList<KeyValue> KeyValues => _keys;

    /// <summary>Returns a key and its value, or null when the snapshot does not include the key.</summary>
    /// <param name="key">The key.</param>
    public KeyValue? Find(Key key) => _keys.TryGetValue(Probe(key), out var found) ? found : null;

    /// <summary>Returns the keys and values of a part of the range, in bytewise order.</summary>
    /// <param name="range">The part of the range.</param>
    public IEnumerable<KeyValue> GetRange(KeyRange range)
    {
        var index = _keys.IndexOf(Probe(range.Start));
        for (index = index < 0 ? ~index : index; index < _keys.Count && range.Contains(_keys[index].Key); index++)
        {
            yield return _keys[index];
        }
    }

    /// <summary>Returns the keys and values of a part of the range, in bytewise order.</summary>
    /// <param name="range">The part of the range.</param>
    [Obsolete("Use GetRange.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IEnumerable<KeyValue> InRange(KeyRange range) => GetRange(range);

    internal static CacheSnapshot Of(IEnumerable<KeyValue> keys, long revision) => new(keys.ToImmutableSortedSet(ByKey), revision);

    /// <summary>Returns the same keys with a later revision at which they were unchanged.</summary>
    internal CacheSnapshot At(long revision) => new(_keys, revision);

    /// <summary>Returns the snapshot after the changes of a revision.</summary>
    internal (CacheSnapshot Snapshot, IReadOnlyList<CacheChange> Changes) After(WatchBatch batch, IFeedLimit? limit = null)
    {
        List<CacheChange> changes = new(batch.Events.Count);
        var keys = _keys.ToBuilder();
        foreach (var (kind, after, _) in batch.Events)
        {
            var before = keys.TryGetValue(after, out var found) ? found : null;
            if (before is not null)
            {
                keys.Remove(before);
                limit?.Remove(before);
            }

            if (kind == WatchEventKind.Put && (limit is null ? after : limit.Add(after)) is { } kept)
            {
                keys.Add(kept);
                changes.Add(new CacheChange(after.Key, before, kept));
            }
            else if (before is not null)
            {
                changes.Add(new CacheChange(after.Key, before, null));
            }
        }

        return (new CacheSnapshot(keys.ToImmutable(), batch.Revision), changes);
    }

    /// <summary>
    /// Returns the differences from an earlier snapshot. Also compares values, because a store that has lost data uses the same revisions
    /// again.
    /// </summary>
    internal IReadOnlyList<CacheChange> Since(CacheSnapshot earlier)
    {
        List<CacheChange> changes = [];
        using var before = earlier.KeyValues.GetEnumerator();
        using var after = KeyValues.GetEnumerator();
        var (old, now) = (Next(before), Next(after));
        while (old is not null || now is not null)
        {
            var order = old is null ? 1 : now is null ? -1 : old.Key.CompareTo(now.Key);
            if (order != 0 || (!ReferenceEquals(old, now) && old != now))
            {
                changes.Add(new CacheChange((order <= 0 ? old : now)!.Key, order <= 0 ? old : null, order >= 0 ? now : null));
            }

            old = order <= 0 ? Next(before) : old;
            now = order >= 0 ? Next(after) : now;
        }

        return changes;
    }

    private static KeyValue? Next(IEnumerator<KeyValue> keys) => keys.MoveNext() ? keys.Current : null;

    /// <summary>Returns a value for lookups; the set compares only keys.</summary>
    private static KeyValue Probe(Key key) => new(key, default, 0, 0, 0, default);
}
