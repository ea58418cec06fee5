namespace Coordination.Api.Timelines.Keeping;

/// <summary>Knows when each partition was recorded, and when records of an owner were dropped. Not thread-safe.</summary>
internal sealed class Coverage
{
    /// <summary>Beyond it, gaps are widened, so that the limit never hides one.</summary>
    private const int PeriodsMax = 64;

    /// <summary>The end of a period in the file that still lasts. It ends with the file's last frame.</summary>
    private const long Lasting = long.MaxValue;

    private readonly Dictionary<uint, Recorded> _partitions = [];
    private readonly Dictionary<string, Periods> _losses = new(StringComparer.Ordinal);
    private readonly HashSet<uint> _unsavedPartitions = [];
    private readonly HashSet<string> _unsavedOwners = new(StringComparer.Ordinal);

    public bool IsSaved => _unsavedPartitions.Count + _unsavedOwners.Count == 0;

    /// <summary>Begins to record a partition. Returns the end of its previous period; 0 without one.</summary>
    public long Begin(uint partition, long time)
    {
        var recorded = Change(partition);
        recorded.Since ??= time;
        return recorded.Periods.All is [.., var last] ? last.End : 0;
    }

    public void End(uint partition, long time)
    {
        if (Change(partition) is { Since: { } since } recorded)
        {
            recorded.Periods.Add(since, time);
            recorded.Periods.RemoveShortest(PeriodsMax);
            recorded.Since = null;
        }
    }

    public void AddLoss(string owner, long start, long end)
    {
        var periods = _losses.GetValueOrDefault(owner) ?? (_losses[owner] = new Periods());
        periods.Add(start, end);
        periods.JoinNearest(PeriodsMax);
        _unsavedOwners.Add(owner);
    }

    /// <summary>Takes over what another member has recorded and lost since a time, after its records were copied.</summary>
    public Coverage Import(TimelinePart part, long from)
    {
        foreach (var partition in part.Coverage)
        {
            var periods = Change(partition.Partition).Periods;
            periods.Add(partition.Periods, from, part.Time);
            periods.RemoveShortest(PeriodsMax);
        }

        ImportLosses(part, from);
        return this;
    }

    /// <summary>Reads a frame of the file, which replaces the earlier state of its partitions.</summary>
    public void Load(TimelinePart frame)
    {
        foreach (var partition in frame.Coverage)
        {
            var isLasting = partition.Periods is [.., _, Lasting];
            var recorded = _partitions[partition.Partition] = new Recorded { Since = isLasting ? partition.Periods[^2] : null };
            recorded.Periods.Add(partition.Periods.SkipLast(isLasting ? 2 : 0));
        }

        ImportLosses(frame, from: 0);
    }

    /// <summary>Ends all periods that still last.</summary>
    public void EndAll(long time) => _partitions.Keys.ToList().ForEach(partition => End(partition, time));

    /// <summary>Adds all partitions and owners to a part.</summary>
    public void WriteAll(TimelinePart part) => Write(part, _partitions.Keys, _losses.Keys);

    /// <summary>Adds those that have changed since the last call.</summary>
    public void WriteUnsaved(TimelinePart part)
    {
        Write(part, _unsavedPartitions, _unsavedOwners);
        _unsavedPartitions.Clear();
        _unsavedOwners.Clear();
    }

    /// <summary>Adds what concerns one name. Before its partition existed, its keys count as those of partition 0.</summary>
    /// <param name="part">The response.</param>
    /// <param name="partition">The partition of the name.</param>
    /// <param name="owners">The owners of its records; empty if it has none, so that any owner can have lost them.</param>
    public void WriteForName(TimelinePart part, uint partition, IReadOnlyCollection<string> owners)
    {
        var periods = new Periods();
        periods.Add(_partitions.GetValueOrDefault(partition)?.Times ?? []);
        if (periods.All is [var first, ..] && _partitions.TryGetValue(0, out var home))
        {
            periods.Add(home.Times, to: first.Start);
        }

        part.Coverage.Add(new PartitionCoverage { Partition = partition, Periods = { periods.Times } });
        Write(part, [], owners.Count > 0 ? owners : _losses.Keys);
    }

    /// <summary>Forgets the periods that ended before a time.</summary>
    public void RemoveBefore(long time)
    {
        foreach (var (owner, periods) in _losses)
        {
            periods.RemoveBefore(time);
            _ = periods.All.Count == 0 && _losses.Remove(owner);
        }

        foreach (var (partition, recorded) in _partitions)
        {
            recorded.Periods.RemoveBefore(time);
            _ = recorded is { Since: null, Periods.All.Count: 0 } && _partitions.Remove(partition);
        }
    }

    private void ImportLosses(TimelinePart part, long from)
    {
        foreach (var losses in part.Losses)
        {
            foreach (var period in losses.Periods.Chunk(2).Where(period => period[^1] >= from))
            {
                AddLoss(losses.Owner, Math.Max(period[0], from), period[^1]);
            }
        }
    }

    private void Write(TimelinePart part, IEnumerable<uint> partitions, IEnumerable<string> owners)
    {
        part.Coverage.Add(partitions.Where(_partitions.ContainsKey)
            .Select(partition => new PartitionCoverage { Partition = partition, Periods = { _partitions[partition].Times } }));
        part.Losses.Add(
            owners.Where(_losses.ContainsKey).Select(owner => new OwnerLosses { Owner = owner, Periods = { _losses[owner].Times } }));
    }

    private Recorded Change(uint partition)
    {
        _unsavedPartitions.Add(partition);
        return _partitions.GetValueOrDefault(partition) ?? (_partitions[partition] = new Recorded());
    }

    private sealed class Recorded
    {
        public Periods Periods { get; } = new();

        /// <summary>Gets or sets the start of the current period; null while the partition is not recorded.</summary>
        public long? Since { get; set; }

        public IEnumerable<long> Times => Since is { } since ? [.. Periods.Times, since, Lasting] : Periods.Times;
    }
}
