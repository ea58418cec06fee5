using Yarp.ReverseProxy.Model;
using StableHash = Coordination.Recipes.StableHash;

namespace Coordination.Proxy.Tests.Balancing;

public sealed class DestinationPickerTests
{
    private const int Picks = 10_000;

    [Fact]
    public void Round_robin_rotates_equal_weights()
    {
        var candidates = Destinations.Weighted(1, 1, 1);

        Assert.Equal(
            ["d0", "d1", "d2", "d0", "d1"],
            Enumerable.Range(0, 5).Select(turn => DestinationPicker.RoundRobin(candidates, (ulong)turn).DestinationId));
    }

    [Fact]
    public void Weighted_round_robin_spreads_turns_evenly()
    {
        var candidates = Destinations.Weighted(5, 3, 2);
        foreach (var start in Enumerable.Range(0, 50))
        {
            var counts = Destinations.Count(100, turn => DestinationPicker.RoundRobin(candidates, (ulong)(start + turn)));

            Assert.InRange(counts["d0"], 47, 53);
            Assert.InRange(counts["d1"], 27, 33);
            Assert.InRange(counts["d2"], 17, 23);
        }
    }

    [Fact]
    public void Random_choice_follows_the_weights()
    {
        var random = new Random(1);
        var counts = Destinations.Count(Picks, _ => DestinationPicker.Any(Destinations.Weighted(90, 10), random));

        Assert.InRange(counts["d1"], 900, 1_100);
    }

    [Fact]
    public void Weight_zero_gets_no_requests_while_others_are_available()
    {
        var random = new Random(2);
        var some = Destinations.Count(1_000, _ => DestinationPicker.Any(Destinations.Weighted(0, 1), random));
        var none = Destinations.Count(1_000, _ => DestinationPicker.Any(Destinations.Weighted(0, 0), random));

        Assert.Equal(["d1"], some.Keys);
        Assert.InRange(none["d0"], 400, 600);
    }

    [Fact]
    public void Least_requests_chooses_the_lowest_load_for_its_weight()
    {
        var candidates = new Candidates([
            (Destinations.Make("a", requests: 3), 1), (Destinations.Make("b", requests: 2), 1), (Destinations.Make("c", requests: 4), 10),
        ]);

        Assert.Equal("c", DestinationPicker.LeastRequests(candidates, new Random(3)).DestinationId);
    }

    [Fact]
    public void Least_requests_alternates_between_equal_loads()
    {
        var random = new Random(4);
        var counts = Destinations.Count(3_000, _ => DestinationPicker.LeastRequests(Destinations.Weighted(1, 1, 1), random));

        Assert.All(counts.Values, count => Assert.InRange(count, 900, 1_100));
    }

    [Fact]
    public void Power_of_two_never_chooses_the_busiest_instance()
    {
        var random = new Random(5);
        var candidates = new Candidates([
            (Destinations.Make("a"), 1), (Destinations.Make("b"), 1), (Destinations.Make("busy", requests: 9), 1),
        ]);
        var counts = Destinations.Count(1_000, _ => DestinationPicker.PowerOfTwo(candidates, random));

        Assert.False(counts.ContainsKey("busy"));
    }

    [Fact]
    public void Power_of_two_follows_the_weights_when_the_load_does()
    {
        var random = new Random(6);
        DestinationState[] members = [Destinations.Make("a"), Destinations.Make("b")];
        var candidates = new Candidates([(members[0], 30), (members[1], 10)]);
        for (var i = 0; i < Picks; i++)
        {
            DestinationPicker.PowerOfTwo(candidates, random).ConcurrentRequestCount++;
        }

        Assert.InRange(members[0].ConcurrentRequestCount, 7_400, 7_600);
    }

    [Fact]
    public void Hashing_spreads_keys_by_weight_and_only_moves_keys_of_removed_instances()
    {
        DestinationState[] members = [.. Enumerable.Range(0, 5).Select(number => Destinations.Make($"d{number}"))];
        var all = new Candidates(members.Select(member => (member, member.DestinationId == "d0" ? 2.0 : 1)));
        var rest = new Candidates(members[..4].Select(member => (member, member.DestinationId == "d0" ? 2.0 : 1)));
        var before = Enumerable.Range(0, Picks).Select(key =>
            DestinationPicker.Owner(all, StableHash.Of($"key-{key}")).DestinationId).ToList();
        var after = Enumerable.Range(0, Picks).Select(key =>
            DestinationPicker.Owner(rest, StableHash.Of($"key-{key}")).DestinationId).ToList();

        Assert.InRange(before.Count(owner => owner == "d0"), 3_100, 3_560);
        Assert.InRange(before.Count(owner => owner == "d3"), 1_550, 1_790);
        Assert.All(before.Zip(after).Where(pair => pair.First != "d4"), pair => Assert.Equal(pair.First, pair.Second));
    }

    [Fact]
    public void Hashes_are_the_same_in_every_process()
    {
        Assert.Equal(StableHash.Of("orders-1"), StableHash.Of("orders-1"));
        Assert.Equal(14_875_723_309_729_200_454, StableHash.Of("orders-1"));
    }

    [Fact]
    public void Requests_stay_in_the_zone_until_too_few_of_its_instances_are_left()
    {
        var near = Destinations.Weighted(1, 1);
        var far = Destinations.Weighted(1);

        Assert.Equal(1, ZonedCandidates.Of(near, far, 2).NearShare);
        Assert.Equal(1, ZonedCandidates.Of(near, far, 2.5).NearShare);
        Assert.Equal(0.7, ZonedCandidates.Of(near, far, 4).NearShare, 6);
        Assert.Same(far, ZonedCandidates.Of(near, far, 4).Choose(0.7));
        Assert.Same(near, ZonedCandidates.Of(near, far, 4).Choose(0.69));
        Assert.Same(far, ZonedCandidates.Of(new Candidates([]), far, 4).Choose(0));
        Assert.Same(near, ZonedCandidates.Of(near, new Candidates([]), 4).Choose(0.99));
    }
}
