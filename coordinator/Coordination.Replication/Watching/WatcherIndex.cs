namespace Coordination.Replication.Watching;

/// <summary>
/// Finds the watchers of a key: those of the single key by a hash table, those of ranges by a tree. Only the hub's turn uses it.
/// </summary>
internal sealed class WatcherIndex
{
    private readonly Dictionary<byte[], WatchedRange> _keys = new(KeyEquality.Instance);
    private readonly Dictionary<byte[], WatchedRange>.AlternateLookup<ReadOnlySpan<byte>> _keysBySpan;
    private readonly RangeTree _ranges = new();

    public WatcherIndex() => _keysBySpan = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();

    public void Add(Watcher watcher)
    {
        var range = watcher.Creation.Range;
        if (!range.IsSingleKey)
        {
            _ranges.FindOrAdd(range).Add(watcher);
            return;
        }

        if (!_keys.TryGetValue(range.Start, out var watched))
        {
            watched = new WatchedRange(range);
            _keys.Add(range.Start, watched);
        }

        watched.Add(watcher);
    }

    public void Remove(Watcher watcher)
    {
        var range = watcher.Creation.Range;
        if (!range.IsSingleKey)
        {
            var node = _ranges.FindOrAdd(range);
            node.Remove(watcher);
            if (node.IsEmpty)
            {
                _ranges.Remove(range);
            }

            return;
        }

        var watched = _keys[range.Start];
        watched.Remove(watcher);
        if (watched.IsEmpty)
        {
            _keys.Remove(range.Start);
        }
    }

    /// <summary>Returns whether the key has a watcher.</summary>
    public bool Watches(ReadOnlySpan<byte> key) => _keysBySpan.ContainsKey(key) || _ranges.Covers(key);

    /// <summary>Adds each watched range that contains any of the sorted keys to <paramref name="touched"/>, once.</summary>
    public void Touch(ReadOnlySpan<byte[]> keys, List<TouchedRange> touched)
    {
        for (var i = 0; i < keys.Length; i++)
        {
            if (_keys.TryGetValue(keys[i], out var watched))
            {
                var start = i;
                while (i + 1 < keys.Length && watched.Range.Contains(keys[i + 1]))
                {
                    i++;
                }

                touched.Add(new TouchedRange(watched, start, i + 1));
            }
        }

        _ranges.Touch(keys, touched);
    }
}
