using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;

namespace Coordination.Partitioning.Tests.Changes;

public sealed class ReplicaPlanTests
{
    private static readonly ulong[] Members = [10, 20, 30, 40];

    [Fact]
    public void What_a_member_had_that_is_gone_goes_to_those_that_have_the_fewest()
    {
        var map = Map(Entry(1, 10, 20, 30), Entry(2, 30, 20, 10), Entry(3, 10, 20), Entry(4, 30, 40));

        Assert.Equal(["1: 30 to 40", "2: 30 to 40", "4: 30 to 10"], Decide(map, gone: [30]));
    }

    [Fact]
    public void Replicas_stay_where_they_are_when_nobody_has_room_for_them()
    {
        Assert.Empty(Decide(Map(Entry(1, 10, 20, 30, 40)), gone: [30]));
        Assert.Empty(Decide(Map(Entry(1, 10, 20, 30) with { Left = [40] }), gone: [30]));
        Assert.Empty(Decide(Map(Entry(1, 10, 20, 30)), gone: [30, 40]));
    }

    [Fact]
    public void Partition_0_and_partitions_that_come_go_or_change_are_left_alone()
    {
        var map = Map(
            Entry(1, 10, 20, 30) with { Stage = PartitionStage.Creating },
            Entry(2, 10, 20, 30) with { Stage = PartitionStage.Dropping },
            Entry(3, 10, 20, 40) with { Leaving = [30] });

        Assert.Empty(Decide(map, gone: [30]));
    }

    [Fact]
    public void Only_some_groups_change_at_a_time()
    {
        PartitionEntry[] entries = [.. Enumerable.Range(1, 9).Select(static id => Entry((uint)id, 10, 20, 30))];
        Assert.Equal(ReplicaPlan.ChangesMax, Decide(Map(entries), gone: [30]).Length);

        entries[0] = entries[0] with { Leaving = [30], Replicas = [10, 20, 40] };
        Assert.Equal(ReplicaPlan.ChangesMax - 1, Decide(Map(entries), gone: [30]).Length);
    }

    [Fact]
    public void Replicas_are_evened_out_when_all_members_are_there_and_rather_where_nobody_notices()
    {
        var map = Map(Entry(1, 10, 20, 30), Entry(2, 20, 10, 30), Entry(3, 30, 20, 10));

        Assert.Equal(["2: 10 to 40"], Decide(map));
        Assert.Empty(Decide(map, silent: [20]));
        Assert.Empty(Decide(Map([.. map.All.Skip(1), Entry(4, 20, 40, 10) with { Leaving = [30] }])));
    }

    [Fact]
    public void Evening_out_comes_to_an_end_with_members_that_differ_by_one_at_most()
    {
        PartitionEntry[] entries = [.. Enumerable.Range(1, 10).Select(static id => Entry((uint)id, 10, 20, 30))];
        var moves = 0;
        while (ReplicaPlan.Decide(Map(entries), Describe([], [])) is [var move])
        {
            moves++;
            Assert.InRange(moves, 1, 30);
            var moved = (int)move.Partition - 1;
            entries[moved] = move.ApplyTo(entries[moved]).WithGroupChanged().WithDeleted(move.From!.Value);
        }

        int[] loads = [.. Members.Select(member => entries.Count(entry => entry.Replicas.Contains(member)))];
        Assert.Equal(1, loads.Max() - loads.Min());
        Assert.Equal(7, moves);
    }

    [Fact]
    public void Replicas_of_a_removed_member_move_or_are_given_up()
    {
        var map = Map(Entry(1, 10, 99, 30), Entry(2, 10, 20, 30, 40, 99), Entry(3, 99));

        Assert.Equal(["1: 99 to 20", "2: 99 to nobody", "3: 99 to 40"], Decide(map));
        Assert.Equal([10, 20, 30, 40], new ReplicaMove(2, 99, null).ApplyTo(map.Find(2)!).Replicas);
    }

    [Fact]
    public void Draining_member_gives_its_replicas_away_after_those_of_removed_members_and_while_the_others_respond()
    {
        var map = Map(Entry(1, 50, 99, 10), Entry(2, 50, 10, 20, 30, 40));
        var members = Describe([], []) with { Draining = [50] };

        Assert.Equal(["1: 99 to 20", "2: 50 to nobody"], [.. ReplicaPlan.Decide(map, members).Select(Describe)]);
        Assert.Equal(["1: 99 to 20"], [.. ReplicaPlan.Decide(map, Describe([], [30, 40]) with { Draining = [50] }).Select(Describe)]);
    }

    [Fact]
    public void Partitions_get_more_replicas_when_members_were_added()
    {
        var map = Map(Entry(1, 10), Entry(2, 20) with { ReplicaCount = 1 }, Entry(3, 30, 40) with { ReplicaCount = 4 });

        Assert.Equal(["3: new to 10"], Decide(map));
        Assert.Equal(["1: new to 20", "3: new to 10"], Decide(map, usualCount: 3));
        Assert.Equal(["1: new to 30", "3: new to 10"], Decide(map, silent: [20], usualCount: 3));
        Assert.Equal([10, 20], new ReplicaMove(1, null, 20).ApplyTo(map.Find(1)!).Replicas);
    }

    [Fact]
    public void Partition_with_two_replicas_gets_the_vote_of_the_witness_and_others_lose_it()
    {
        var map = Map(
            Entry(1, 10, 20), Entry(2, 10, 20, 30), Entry(3, 30, 40) with { Witness = 90 }, Entry(4, 10, 20, 40) with { Witness = 90 },
            Entry(5, 40) with { Witness = 90 });
        var members = Describe([], []);
        var withWitness = members with { Witness = 90, Present = members.Present.Append(90UL).ToHashSet() };

        Assert.Equal(["1: new to 90", "4: 90 to nobody", "5: 90 to nobody"], [.. ReplicaPlan.Decide(map, withWitness).Select(Describe)]);
        Assert.Equal(
            ["3: 90 to nobody", "4: 90 to nobody", "5: 90 to nobody"], [.. ReplicaPlan.Decide(map, members).Select(Describe)]);
        Assert.Equal([10, 20, 90], new ReplicaMove(1, null, 90) { IsOfWitness = true }.ApplyTo(map.Find(1)!).Voters);
    }

    [Fact]
    public void Member_without_room_gets_no_replica()
    {
        var (map, members) = (Map(Entry(1, 10)), Describe(gone: [10], silent: []));
        string[] DecideWithout(params ulong[] unfit) =>
            [.. ReplicaPlan.Decide(map, members with { Unfit = unfit.Select(static id => (1U, id)).ToHashSet() }).Select(Describe)];

        Assert.Equal(["1: 10 to 20"], DecideWithout());
        Assert.Equal(["1: 10 to 30"], DecideWithout(20));
        Assert.Empty(DecideWithout(Members));
    }

    [Fact]
    public void Witness_replaces_a_vote_and_no_copy()
    {
        PartitionEntry[] partitions = [Entry(1, 10, 20) with { Witness = 90 }, Entry(2, 10, 20), Entry(3, 10) with { Witness = 90 }];
        ulong[] members = [10, 20, 90];

        Assert.Equal([2U, 3U], MajorityNeeds.Find(partitions, members, removed: 10));
        Assert.Empty(MajorityNeeds.Find(partitions[..2], members, removed: 90));
    }

    [Fact]
    public void Members_that_do_not_respond_do_not_count_for_the_majority()
    {
        PartitionEntry[] partitions = [Entry(1, 10, 20, 30), Entry(2, 10, 30, 40), Entry(3, 20, 30, 40)];

        Assert.Equal([1U], MajorityNeeds.Find(partitions, [10, 30, 40], removed: 10));
        Assert.Equal([1U, 3U], MajorityNeeds.Find(partitions, [10, 30, 40], removed: 30));
        Assert.Empty(MajorityNeeds.Find(partitions, [10, 30, 40], removed: 20));

        // The same if member 20 responds, but has a bad disk or link.
        Assert.Equal([1U], MajorityNeeds.Find(partitions, Members, removed: 10, static all => [.. all.Except([20UL])]));
    }

    /// <summary>Otherwise the group could not change any more, and the lost member could not be removed from the cluster.</summary>
    [Fact]
    public void Move_to_a_member_that_is_lost_is_reversed()
    {
        var moving = Entry(1, 10, 20, 30).WithReplica(removed: 30, added: 40);

        Assert.Empty(Decide(Map(moving), silent: [40]));
        Assert.Equal(["1: 40 to 30"], Decide(Map(moving), gone: [40]));
        var reversed = moving.WithReplica(removed: 40, added: 30);
        Assert.Equal([10, 20, 30], reversed.Replicas);
        Assert.Equal([40], reversed.Leaving);
        Assert.Empty(Decide(Map(reversed), gone: [40]));
        Assert.Empty(MajorityNeeds.Find([reversed], [10, 20, 30], removed: 40));

        // Another member gets the replica if its previous member is lost, too. An additional one is given up.
        Assert.Equal(["1: 20 to 40"], Decide(Map(Entry(1, 10).WithReplica(removed: 10, added: 20)), gone: [10, 20, 30]));
        Assert.Equal(["1: 30 to nobody"], Decide(Map(Entry(1, 10, 20, 40).WithAdded(30)), gone: [30]));
    }

    private static string[] Decide(PartitionMap map, ulong[]? gone = null, ulong[]? silent = null, int usualCount = 0) =>
        [.. ReplicaPlan.Decide(map, Describe(gone ?? [], silent ?? []) with { ReplicaCount = usualCount }).Select(Describe)];

    private static MemberStates Describe(ulong[] gone, ulong[] silent) =>
        new(Members, Members.Except(gone).Except(silent).ToHashSet(), gone.ToHashSet()) { AreCalm = gone.Length + silent.Length == 0 };

    private static string Describe(ReplicaMove move) =>
        $"{move.Partition}: {move.From?.ToString() ?? "new"} to {move.To?.ToString() ?? "nobody"}";

    private static PartitionMap Map(params PartitionEntry[] entries) => PartitionMap.Of(1, [Entry(0, Members), .. entries]);

    private static PartitionEntry Entry(uint id, params ulong[] replicas) =>
        new() { Id = id, Prefix = id == 0 ? [] : [(byte)id], Replicas = replicas, Stage = PartitionStage.Serving };
}
