namespace Coordination.Replication.Watching;

/// <summary>The watchers of one stream by id, and the stream's progress. Only the hub's turn uses it.</summary>
internal sealed class WatcherSet
{
    private Dictionary<long, Watcher> _watchers = [];
    private long _nextId;
    private long _futureStart;
    private bool _isStartOutdated;

    public int Count => _watchers.Count;

    public IReadOnlyCollection<Watcher> All => _watchers.Values;

    /// <summary>Gets the number of watchers that read history.</summary>
    public int LaggingCount { get; set; }

    /// <summary>Gets the latest revision that was sent as the current one.</summary>
    public long SentRevision { get; set; }

    /// <summary>Gets or sets a value that indicates whether a progress request is pending.</summary>
    public bool IsProgressRequested { get; set; }

    public bool HasId(long id) => _watchers.ContainsKey(id);

    /// <summary>
    /// Returns the next id that the stream assigns. These ids ascend, skip those chosen by clients, and are never reused.
    /// </summary>
    public long NextId()
    {
        while (_watchers.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    public void Add(Watcher watcher)
    {
        _watchers.Add(watcher.Id, watcher);
        _futureStart = Math.Max(_futureStart, watcher.Creation.StartRevision);
    }

    public bool TryFind(long id, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Watcher? watcher) =>
        _watchers.TryGetValue(id, out watcher);

    public void Remove(Watcher watcher)
    {
        _watchers.Remove(watcher.Id);
        _watchers = Tables.Shrink(_watchers);
        _isStartOutdated |= watcher.Creation.StartRevision == _futureStart;
    }

    /// <summary>
    /// Returns whether all watchers are created and have received all events up to a revision that is not older than any sent one.
    /// </summary>
    public bool IsCaughtUp(long revision)
    {
        if (_isStartOutdated && _futureStart > revision)
        {
            _futureStart = _watchers.Count == 0 ? 0 : _watchers.Values.Max(static other => other.Creation.StartRevision);
            _isStartOutdated = false;
        }

        return LaggingCount == 0 && SentRevision <= revision && _futureStart <= revision;
    }
}
