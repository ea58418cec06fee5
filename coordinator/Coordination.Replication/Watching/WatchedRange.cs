using System.Runtime.InteropServices;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Watching;

/// <summary>A watched range, with its watchers in groups that receive the same notices. Only the hub's turn uses it.</summary>
internal sealed class WatchedRange(KeyRange range)
{
    private readonly List<WatcherGroup> _groups = [];

    public KeyRange Range { get; } = range;

    public ReadOnlySpan<WatcherGroup> Groups => CollectionsMarshal.AsSpan(_groups);

    public bool IsEmpty => _groups.Count == 0;

    public void Add(Watcher watcher)
    {
        var group = _groups.Find(group => group.Traits == watcher.Traits);
        if (group is null)
        {
            group = new WatcherGroup(watcher.Traits);
            _groups.Add(group);
        }

        group.Add(watcher);
    }

    public void Remove(Watcher watcher)
    {
        var place = _groups.FindIndex(group => group.Traits == watcher.Traits);
        _groups[place].Remove(watcher);
        if (_groups[place].Watchers.IsEmpty)
        {
            _groups.RemoveAt(place);
        }
    }
}
