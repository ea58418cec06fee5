using System.Text;
using Coordination.Api.Watching;
using Coordination.Partitioning.Maps;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Tests.Watching.Sessions;

/// <summary>Partitions that are created and dropped step by step, and the partition map of one member, which can be behind.</summary>
internal sealed class ModelCluster : IWatchFeeds
{
    private readonly Dictionary<uint, ModelPartition> _partitions = new() { [0] = new ModelPartition(0, isServing: true) };
    private readonly Dictionary<string, int> _written = [];
    private TaskCompletionSource _mapChange = new();
    private PartitionEntry[] _entries = [EntryOf(0, "", PartitionStage.Serving)];
    private uint _nextId = 1;
    private IEnumerator<bool>? _move;

    public PartitionMap Map { get; private set; } = PartitionMap.Of(1, [EntryOf(0, "", PartitionStage.Serving)]);

    public long Revision => _partitions[0].Revision;

    public IEnumerable<ModelPartition> Partitions => _partitions.Values;

    /// <summary>Gets a value that indicates whether keys are being moved.</summary>
    public bool IsMoving => _move is not null;

    public ulong GetClientTerm(ulong feedTerm) => feedTerm;

    public IWatchFeed? Open(uint partition, int failures)
    {
        if (Map.Find(partition) is null || !_partitions.TryGetValue(partition, out var found))
        {
            return null;
        }

        var feed = new ModelFeed(found);
        found.Feeds.Add(feed);
        return feed;
    }

    public Task<PartitionMap> CatchUpAsync()
    {
        UpdateMap();
        return Task.FromResult(Map);
    }

    public Task WaitForChangeAsync(CancellationToken cancellationToken) => _mapChange.Task;

    /// <summary>Lets the member learn the latest partition map.</summary>
    public void UpdateMap()
    {
        Map = PartitionMap.Of(Map.Version + 1, _entries, _nextId);
        var changed = _mapChange;
        _mapChange = new TaskCompletionSource();
        changed.SetResult();
    }

    /// <summary>Writes a key, unless it is being moved.</summary>
    public void Put(string key)
    {
        var bytes = Encoding.UTF8.GetBytes(key);
        var owner = _partitions.Values.FirstOrDefault(partition => IsOwner(partition, bytes));
        if (owner is not null)
        {
            owner.Put(key, CountWrites(key));
            _written[key] = CountWrites(key) + 1;
        }
    }

    public int CountWrites(string key) => _written.GetValueOrDefault(key);

    /// <summary>Returns the number of writes to a key before a revision.</summary>
    public int CountWritesBefore(string key, long revision) =>
        _partitions.Values.Sum(partition => partition.Writes.Count(write => write.Key == key && write.Revision < revision));

    /// <summary>Continues a move of keys, or begins one: a partition for a prefix is created, or dropped if it exists.</summary>
    public void Move(string prefix)
    {
        if (_move is null)
        {
            var existing = Array.Find(_entries, entry => PrefixOf(entry) == prefix);
            var hasInner = _entries.Any(entry => entry != existing && PrefixOf(entry).StartsWith(prefix, StringComparison.Ordinal));
            _move = hasInner ? null : (existing is null ? Create(prefix) : Drop(existing)).GetEnumerator();
        }
        else if (!_move.MoveNext())
        {
            _move = null;
        }
    }

    private static string PrefixOf(PartitionEntry entry) => Encoding.UTF8.GetString(entry.Prefix);

    private static PartitionEntry EntryOf(uint id, string prefix, PartitionStage stage) =>
        new() { Id = id, Prefix = Encoding.UTF8.GetBytes(prefix), Replicas = [1], Stage = stage };

    private bool IsOwner(ModelPartition partition, byte[] key) =>
        partition is { IsServing: true, IsRetired: false }
        && key.AsSpan().StartsWith(_entries.First(entry => entry.Id == partition.Id).Prefix)
        && !partition.Delegations.Any(delegation => delegation.Range.Contains(key));

    private ModelPartition ParentOf(string prefix) => _partitions[_entries
        .Where(entry => entry.Prefix.Length < prefix.Length && prefix.StartsWith(PrefixOf(entry), StringComparison.Ordinal))
        .MaxBy(static entry => entry.Prefix.Length)!.Id];

    private IEnumerable<bool> Create(string prefix)
    {
        var id = _nextId++;
        var parent = ParentOf(prefix);
        var created = new ModelPartition(id, isServing: false);
        _partitions.Add(id, created);
        _entries = [.. _entries, EntryOf(id, prefix, PartitionStage.Creating)];
        yield return true;
        var revision = parent.Delegate(prefix, id);
        yield return true;
        created.Serve(revision);
        yield return true;
        Replace(id, EntryOf(id, prefix, PartitionStage.Serving));
    }

    private IEnumerable<bool> Drop(PartitionEntry entry)
    {
        var (retired, parent) = (_partitions[entry.Id], ParentOf(PrefixOf(entry)));
        retired.Retire();
        yield return true;
        Replace(entry.Id, entry with { Stage = PartitionStage.Retired });
        yield return true;
        parent.Adopt(retired);
        yield return true;
        _entries = [.. _entries.Where(other => other.Id != entry.Id)];
    }

    private void Replace(uint id, PartitionEntry entry) => _entries = [.. _entries.Where(other => other.Id != id), entry];
}
