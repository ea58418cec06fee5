namespace Coordination.Recipes.Tests.Shards;

/// <summary>Replicas that follow <see cref="ShardPlan"/> in a seeded order, each with a view of any age.</summary>
internal sealed class ShardModel(int shards, int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<(int Shard, LeaseId Lease)> _candidates = [];
    private readonly List<ShardView> _history = [];

    /// <summary>The replicas in the order of joining.</summary>
    private readonly List<Replica> _replicas = [];
    private int _leases;

    /// <summary>Gets the number of entries into queues.</summary>
    public int Claims { get; private set; }

    public LeaseId Join()
    {
        _replicas.Add(new Replica(new LeaseId(++_leases)) { Seen = _history.Count });
        Commit();
        return _replicas[^1].Lease;
    }

    public void Crash(LeaseId lease)
    {
        _replicas.RemoveAll(replica => replica.Lease == lease);
        _candidates.RemoveAll(candidate => candidate.Lease == lease);
        Commit();
    }

    /// <summary>Marks a replica as stopping. It leaves its queues in later steps.</summary>
    public void Stop(LeaseId lease)
    {
        _replicas.Find(replica => replica.Lease == lease)!.IsStopping = true;
        Commit();
    }

    /// <summary>Lets one replica see some more changes, and enter or leave one queue.</summary>
    public void Step()
    {
        var replica = _replicas[_random.Next(_replicas.Count)];
        replica.Seen = _random.Next(replica.Seen, _history.Count);
        if (GetChanges(replica, new ShardPlan(_history[replica.Seen])) is [_, ..] changes)
        {
            var candidate = (changes[_random.Next(changes.Length)], replica.Lease);
            if (!_candidates.Remove(candidate))
            {
                _candidates.Add(candidate);
                Claims++;
            }

            Commit();
        }
    }

    /// <summary>Takes steps until no replica has anything to do. Returns the only candidate of each shard.</summary>
    public LeaseId[] Settle()
    {
        for (var steps = 0; !IsSettled(); steps++)
        {
            Assert.True(steps < 100 * (shards + _replicas.Count), $"Seed {seed} does not settle.");
            Step();
        }

        _replicas.ForEach(replica => replica.Seen = _history.Count - 1);
        return [.. Enumerable.Range(0, shards).Select(shard => Assert.Single(_history[^1].Candidates[shard]))];
    }

    private bool IsSettled()
    {
        var plan = new ShardPlan(_history[^1]);
        return _replicas.TrueForAll(replica => GetChanges(replica, plan).Length == 0);
    }

    private int[] GetChanges(Replica replica, ShardPlan plan)
    {
        var changes = replica.IsStopping ? [] : plan.ShardsOf(replica.Lease);
        changes.SymmetricExceptWith(_candidates.Where(one => one.Lease == replica.Lease).Select(static one => one.Shard));
        return [.. changes.Order()];
    }

    private void Commit() => _history.Add(new ShardView(
        [.. _replicas.Select(replica => (replica.Lease, new ReplicaDocument(shards, replica.IsStopping)))],
        _candidates.ToLookup(static one => one.Shard, static one => one.Lease)));

    private sealed record Replica(LeaseId Lease)
    {
        public int Seen { get; set; }

        public bool IsStopping { get; set; }
    }
}
