namespace Coordination.Api.Timelines.Recording;

/// <summary>Remembers at least the values of the last so many leases, and at most twice as many. Not thread-safe.</summary>
internal sealed class RecentValues<T>(int count)
    where T : class
{
    private Dictionary<long, T> _newer = [];
    private Dictionary<long, T> _older = [];

    public T? Find(long lease) => _newer.GetValueOrDefault(lease) ?? _older.GetValueOrDefault(lease);

    public void Set(long lease, T value)
    {
        if (_newer.Count >= count)
        {
            (_older, _newer) = (_newer, _older);
            _newer.Clear();
        }

        _newer[lease] = value;
    }

    public void Remove(long lease)
    {
        _newer.Remove(lease);
        _older.Remove(lease);
    }
}
