using Coordination.Partitioning.Routing;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Partitioning.Maps;

/// <summary>
/// Maps keys to partitions: a key belongs to the partition with the longest prefix that it begins with. Immutable. The map may be outdated
/// at any time; a partition rejects requests for keys that it does not own.
/// </summary>
internal sealed class PartitionMap
{
    private readonly PartitionEntry[] _routed;
    private readonly Dictionary<uint, PartitionEntry> _byId;

    /// <summary>The intervals are computed when the first key is routed.</summary>
    private (byte[] Start, PartitionEntry Owner)[]? _intervals;
    private ILookup<uint, PartitionEntry>? _waitingForParent;

    private PartitionMap(long version, PartitionEntry[] entries, uint nextId, long counterVersion, ReplicaHosts? hosts)
    {
        Hosts = hosts ?? new ReplicaHosts(entries[0].Replicas, [], 0);
        Version = version;
        NextId = nextId;
        CounterVersion = counterVersion;
        All = entries;
        Default = entries[0];
        _byId = entries.ToDictionary(static entry => entry.Id);
        _routed = [.. entries.Where(static entry => entry.IsRouted)];
    }

    /// <summary>The version of the metadata that the map is made of.</summary>
    public long Version { get; }

    /// <summary>The number of the next partition.</summary>
    public uint NextId { get; }

    /// <summary>The version of the row that counts, which every change of the map writes; 0 when there never was one.</summary>
    public long CounterVersion { get; }

    /// <summary>Whether there has ever been a partition besides partition 0.</summary>
    public bool WasEverSplit => CounterVersion > 0;

    /// <summary>Every partition, by id; those that come and go, too.</summary>
    public IReadOnlyList<PartitionEntry> All { get; }

    /// <summary>Gets the members that can get replicas.</summary>
    public ReplicaHosts Hosts { get; }

    /// <summary>Partition 0.</summary>
    public PartitionEntry Default { get; }

    /// <summary>Whether all keys are in partition 0.</summary>
    public bool IsSingle => _routed.Length == 1;

    /// <summary>Gets the partitions whose next step runs on the leader of their parent, by the number of that parent.</summary>
    public ILookup<uint, PartitionEntry> WaitingForParent => _waitingForParent ??= All
        .Where(static entry => entry is { Stage: PartitionStage.Creating, Repair: null } or { Stage: PartitionStage.Retired })
        .ToLookup(entry => ParentOf(entry.Prefix).Id);

    private (byte[] Start, PartitionEntry Owner)[] Intervals => _intervals ??= IntervalsOf(_routed);

    /// <summary>Makes the map of some entries, partition 0 among them.</summary>
    public static PartitionMap Of(
        long version, IEnumerable<PartitionEntry> entries, uint nextId = 1, long counterVersion = 0, ReplicaHosts? hosts = null) =>
        new(version, [.. entries.OrderBy(static entry => entry.Id)], nextId, counterVersion, hosts);

    /// <summary>Returns the map with a new or changed entry.</summary>
    public PartitionMap With(PartitionEntry entry) => new(
        Version, [.. All.Where(each => each.Id < entry.Id), entry, .. All.Where(each => each.Id > entry.Id)],
        Math.Max(NextId, entry.Id + 1), CounterVersion, Hosts);

    /// <summary>The partition with this number, or null.</summary>
    public PartitionEntry? Find(uint id) => _byId.GetValueOrDefault(id);

    /// <summary>Returns the partition that takes over the keys of a lost one; null if there is none, or when it has them.</summary>
    public PartitionEntry? FindRepairOf(uint lost) =>
        All.FirstOrDefault(entry => entry is { Stage: PartitionStage.Creating, Repair: { } repair } && repair.Id == lost);

    /// <summary>
    /// Returns the partitions whose replicas may have new work since an earlier map: those that have changed, the lost partitions that
    /// they replace, and parents that have steps to run. Entries of unchanged rows are the same objects, except for that of partition 0.
    /// </summary>
    public HashSet<uint> FindAffectedSince(PartitionMap earlier)
    {
        PartitionEntry[] changed =
        [
            .. All.Where(entry => !ReferenceEquals(entry, earlier.Find(entry.Id))),
            .. earlier.All.Where(entry => !ReferenceEquals(entry, Find(entry.Id))),
        ];
        return
        [
            .. changed.Select(static entry => entry.Id), .. changed.Select(static entry => entry.Repair?.Id ?? entry.Id),
            .. WaitingForParent.Concat(earlier.WaitingForParent).Select(static waiting => waiting.Key),
        ];
    }

    /// <summary>The partition that has a key.</summary>
    public PartitionEntry OwnerOf(ReadOnlySpan<byte> key) => Intervals[IntervalOf(key)].Owner;

    /// <summary>
    /// Returns the parent of a prefix: the partition that would own its keys without it. The stage of that partition does not matter.
    /// </summary>
    public PartitionEntry ParentOf(ReadOnlySpan<byte> prefix)
    {
        var parent = Default;
        foreach (var entry in _routed)
        {
            if (entry.Prefix.Length > parent.Prefix.Length && entry.Prefix.Length < prefix.Length && prefix.StartsWith(entry.Prefix))
            {
                parent = entry;
            }
        }

        return parent;
    }

    /// <summary>The parts of a range, in order, each in one partition; none for an empty range.</summary>
    public IReadOnlyList<PartitionSlice> Split(KeyRange range)
    {
        if (range.IsEmpty)
        {
            return [];
        }

        var first = IntervalOf(range.Start);
        var slices = new List<PartitionSlice>();
        for (var i = first; i < Intervals.Length && (i == first || range.End is null || Compare(Intervals[i].Start, range.End) < 0); i++)
        {
            var start = i == first ? range.Start : Intervals[i].Start;
            var end = i + 1 < Intervals.Length && (range.End is null || Compare(Intervals[i + 1].Start, range.End) < 0)
                ? Intervals[i + 1].Start
                : range.End;
            slices.Add(new PartitionSlice(Intervals[i].Owner, KeyRange.Between(start, end)));
        }

        return slices;
    }

    /// <summary>Returns the partitions that get requests, and are inside a prefix but not inside each other.</summary>
    public IEnumerable<PartitionEntry> ChildrenOf(byte[] prefix) => _routed.Where(entry =>
        entry.Prefix.Length > prefix.Length && entry.Prefix.AsSpan().StartsWith(prefix)
        && ParentOf(entry.Prefix).Prefix.Length <= prefix.Length);

    private static int Compare(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right);

    /// <summary>
    /// Divides the key space into intervals with one owner. A new interval begins at each prefix, and behind its last key.
    /// </summary>
    private static (byte[] Start, PartitionEntry Owner)[] IntervalsOf(PartitionEntry[] routed)
    {
        var intervals = new List<(byte[] Start, PartitionEntry Owner)>();
        var around = new Stack<PartitionEntry>();
        foreach (var entry in routed.OrderBy(static entry => entry.Prefix, Comparer<byte[]>.Create(Compare)))
        {
            while (around.TryPeek(out var last) && !entry.Prefix.AsSpan().StartsWith(last.Prefix))
            {
                End(intervals, around);
            }

            Begin(intervals, entry.Prefix, entry);
            around.Push(entry);
        }

        while (around.Count > 1)
        {
            End(intervals, around);
        }

        return [.. intervals];
    }

    /// <summary>Continues with the next partition around, behind the last key of the innermost one.</summary>
    private static void End(List<(byte[] Start, PartitionEntry Owner)> intervals, Stack<PartitionEntry> around)
    {
        if (KeyRange.OfPrefix(around.Pop().Prefix).End is { } end)
        {
            Begin(intervals, end, around.Peek());
        }
    }

    /// <summary>Begins an interval, which replaces an empty one before it.</summary>
    private static void Begin(List<(byte[] Start, PartitionEntry Owner)> intervals, byte[] start, PartitionEntry owner)
    {
        if (intervals is [.., var last] && last.Start.AsSpan().SequenceEqual(start))
        {
            intervals.RemoveAt(intervals.Count - 1);
        }

        if (intervals.Count == 0 || intervals[^1].Owner != owner)
        {
            intervals.Add((start, owner));
        }
    }

    private int IntervalOf(ReadOnlySpan<byte> key)
    {
        var low = 0;
        var high = Intervals.Length;
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            if (Intervals[middle].Start.AsSpan().SequenceCompareTo(key) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
