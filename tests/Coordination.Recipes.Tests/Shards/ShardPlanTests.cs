namespace Coordination.Recipes.Tests.Shards;

public sealed class ShardPlanTests
{
    private const int Seeds = 60;

    [Fact]
    public void A_join_or_an_end_moves_only_the_shards_that_must_move()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var shards = random.Next(1, 25);
            var model = new ShardModel(shards, seed);
            List<LeaseId> active = [model.Join()];
            var owners = model.Settle();
            for (var change = 0; change < 10; change++)
            {
                var (before, claims) = (owners, model.Claims);
                var needed = shards / (active.Count + 1);
                if (active.Count > 1 && random.Next(3) == 0)
                {
                    var ended = End(model, active, random);
                    needed = before.Count(owner => owner == ended);
                }
                else
                {
                    active.Add(model.Join());
                }

                owners = model.Settle();

                ExpectEven(owners, active);
                var moved = before.Zip(owners).Count(static one => one.First != one.Second);
                Assert.Equal((seed, needed, needed), (seed, moved, model.Claims - claims));
            }
        }
    }

    [Fact]
    public void Replicas_with_stale_views_settle_evenly_after_overlapping_changes()
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var model = new ShardModel(random.Next(1, 25), seed);
            List<LeaseId> active = [model.Join()];
            for (var step = 0; step < 300; step++)
            {
                switch (random.Next(30))
                {
                    case 0 or 1:
                        active.Add(model.Join());
                        break;
                    case 2 when active.Count > 1:
                        End(model, active, random);
                        break;
                    default:
                        model.Step();
                        break;
                }
            }

            ExpectEven(model.Settle(), active);
        }
    }

    [Fact]
    public void An_owner_keeps_a_shard_until_its_successor_is_in_the_queue()
    {
        LeaseId owner = new(1), successor = new(2);
        (LeaseId, ReplicaDocument)[] replicas = [(owner, new(2)), (successor, new(2))];

        Assert.Equal([0, 1], Plan(replicas, (0, owner), (1, owner)).ShardsOf(owner).Order());
        Assert.Equal([1], Plan(replicas, (0, owner), (1, owner)).ShardsOf(successor));
        Assert.Equal([0], Plan(replicas, (0, owner), (1, owner), (1, successor)).ShardsOf(owner));
    }

    [Fact]
    public void A_replica_waits_for_all_earlier_ones_with_another_number_of_shards()
    {
        (LeaseId Lease, ReplicaDocument)[] replicas = [(new(1), new(2, Stopping: true)), (new(2), new(3)), (new(3), new(2))];

        Assert.Empty(Plan(replicas).Active);
        Assert.Equal([replicas[1].Lease], Plan(replicas[1..]).Active);
        Assert.Equal([replicas[2].Lease], Plan(replicas[2..]).Active);
    }

    private static ShardPlan Plan((LeaseId, ReplicaDocument)[] replicas, params (int Shard, LeaseId Lease)[] candidates) =>
        new(new ShardView(replicas, candidates.ToLookup(static one => one.Shard, static one => one.Lease)));

    private static LeaseId End(ShardModel model, List<LeaseId> active, Random random)
    {
        var ended = active[random.Next(active.Count)];
        active.Remove(ended);
        Action<LeaseId> end = random.Next(2) == 0 ? model.Crash : model.Stop;
        end(ended);
        return ended;
    }

    private static void ExpectEven(LeaseId[] owners, List<LeaseId> active)
    {
        var counts = active.ConvertAll(replica => owners.Count(owner => owner == replica));
        Assert.Equal(owners.Length, counts.Sum());
        Assert.InRange(counts.Max() - counts.Min(), 0, 1);
    }
}
