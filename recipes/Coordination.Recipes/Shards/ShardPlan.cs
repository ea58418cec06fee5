namespace Coordination.Recipes;

/// <summary>
/// Decides which replica should own each shard. Every replica computes the plan from its own view. While the replicas stay the same, the
/// claims that follow a plan do not change it, so views of different ages agree. Pure.
/// </summary>
internal sealed class ShardPlan
{
    private readonly ShardView _view;

    /// <summary>The last active replica in each shard's queue. It has the shard, or will have it.</summary>
    private readonly LeaseId[] _heirs;
    private readonly LeaseId[] _targets;

    public ShardPlan(ShardView view)
    {
        _view = view;
        Shards = view.Replicas.Count == 0 ? 0 : Math.Clamp(view.Replicas[0].Document.Shards, 0, ShardedServiceSettings.ShardsMax);

        // With another number of shards, a key would have a second owner. So a replica waits until all earlier ones have its number.
        // Their keys only disappear, and do so after their work has ended, so a stale view is safe.
        Active =
        [
            .. view.Replicas.TakeWhile(replica => replica.Document.Shards == Shards)
                .Where(static replica => replica.Document.Stopping != true).Select(static replica => replica.Lease),
        ];
        var active = Active.ToHashSet();
        _heirs = [.. Enumerable.Range(0, Shards).Select(shard => view.Candidates[shard].LastOrDefault(active.Contains, LeaseId.None))];
        _targets = Deal();
    }

    /// <summary>Gets the number of shards, which is that of the oldest replica.</summary>
    public int Shards { get; }

    /// <summary>Gets the replicas that may own shards, in the order in which they joined.</summary>
    public IReadOnlyList<LeaseId> Active { get; }

    /// <summary>
    /// Returns the shards for which a replica should be a candidate. An owner keeps a shard until its successor is in the queue, so a new
    /// replica that hangs interrupts no work.
    /// </summary>
    public HashSet<int> ShardsOf(LeaseId replica) =>
    [
        .. Enumerable.Range(0, Shards)
            .Where(shard => _targets[shard] == replica || (_heirs[shard] == replica && _view.Candidates[shard].First() == replica)),
    ];

    private LeaseId[] Deal()
    {
        var targets = new LeaseId[Shards];
        var room = GetQuotas();
        Queue<int> free = [];
        for (var shard = 0; shard < Shards; shard++)
        {
            if (room.GetValueOrDefault(_heirs[shard]) > 0)
            {
                targets[shard] = _heirs[shard];
                room[_heirs[shard]]--;
            }
            else
            {
                free.Enqueue(shard);
            }
        }

        foreach (var replica in Active.SelectMany(replica => Enumerable.Repeat(replica, room[replica])))
        {
            targets[free.Dequeue()] = replica;
        }

        return targets;
    }

    /// <summary>The remainder goes first to the replicas that already have more than their share, so that the fewest shards move.</summary>
    private Dictionary<LeaseId, int> GetQuotas()
    {
        var (share, remainder) = Math.DivRem(Shards, Math.Max(1, Active.Count));
        var held = _heirs.ToLookup(static heir => heir);
        return Active.OrderBy(replica => held[replica].Count() <= share)
            .Select((replica, rank) => (replica, quota: rank < remainder ? share + 1 : share))
            .ToDictionary(static one => one.replica, static one => one.quota);
    }
}
