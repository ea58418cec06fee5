using Coordination.WebConsole.Api;

namespace Coordination.WebConsole.Keys;

/// <summary>
/// The newest changes of some ranges of one partition. They are read in steps: 1. the changes of the last few revisions, and the last
/// change of each key, however old it is; 2. older changes; 3. new changes, at each update. It keeps no watch open, so that a busy store
/// cannot send more changes than the browser can read.
/// </summary>
internal sealed class RecentChanges(EtcdApi etcd, RecipeApi recipes, IReadOnlyList<KeyRange> ranges)
{
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(10);

    /// <summary>The wait for new changes from etcd, which often does not say when there are no more.</summary>
    private static readonly TimeSpan SilenceOfEtcd = TimeSpan.FromSeconds(1);

    private IReadOnlyList<Event> _arrived = [];
    private IReadOnlyList<Event> _values = [];
    private ChangeSearch? _older;
    private long _revision;

    public Authors Authors { get; } = new(recipes);

    /// <summary>Gets a value that indicates whether the partitions or their history have changed, so that this object is useless.</summary>
    public bool IsOutdated { get; private set; }

    /// <summary>Gets the revision since which all changes are known.</summary>
    public long Reached => _older?.Reached ?? 0;

    /// <summary>Gets a value that indicates whether no older change is missing.</summary>
    public bool IsComplete => _older is null || _older.IsComplete || _older.Found.Count + _arrived.Count >= ChangeSearch.ChangesMax;

    /// <summary>Returns the newest changes, the newest first. Before <see cref="Reached"/>, each key has at most one.</summary>
    public IReadOnlyList<Event> GetNewest() =>
    [
        .. _arrived.Concat(_older?.Found ?? []).Concat(_values.Where(change => change.Kv.ModRevision < Reached))
            .Take(ChangeSearch.ChangesMax),
    ];

    /// <summary>Reads the changes since the last call, and returns whether there were any.</summary>
    public async Task<bool> UpdateAsync(CancellationToken cancellationToken)
    {
        var state = await etcd.RangeAsync(KeyRange.Single(ranges[0].Start), 1, keysOnly: true, cancellationToken: cancellationToken);
        var revision = state.Header.Revision;
        if (_older is null)
        {
            await BeginAsync(revision, cancellationToken);
            return true;
        }

        var newer = new ChangeSearch(etcd, ranges, _revision + 1, revision, Authors.HasTimes ? SilenceMax : SilenceOfEtcd);
        while (!newer.IsComplete)
        {
            await newer.ContinueAsync(cancellationToken);
        }

        IsOutdated = newer.IsRefused || revision < _revision;
        _arrived = [.. newer.Found.Concat(_arrived).Take(ChangeSearch.ChangesMax)];
        _revision = revision;
        return newer.Found.Count > 0;
    }

    /// <summary>Searches older changes in a further part of the history.</summary>
    public Task SearchAsync(CancellationToken cancellationToken) => _older?.ContinueAsync(cancellationToken) ?? Task.CompletedTask;

    private async Task BeginAsync(long revision, CancellationToken cancellationToken)
    {
        var older = new ChangeSearch(etcd, ranges, 1, revision, SilenceMax);
        await older.ContinueAsync(cancellationToken);
        List<KeyValue> keys = [];
        foreach (var range in older.Found.Count < ChangeSearch.ChangesMax && older.Reached > 1 ? ranges : [])
        {
            keys.AddRange((await etcd.RangeNewestAsync(range, ChangeSearch.ChangesMax, cancellationToken)).Kvs);
        }

        _values = [.. keys.OrderByDescending(static key => key.ModRevision).Select(static key => new Event { Kv = key })];
        (_older, _revision) = (older, revision);
    }
}
