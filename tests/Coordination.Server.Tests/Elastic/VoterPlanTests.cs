using Coordination.Server.Elastic;

namespace Coordination.Server.Tests.Elastic;

/// <summary>
/// Members are written as words, and numbered from 1: ok, silent (for a moment), down (for some seconds), lost, leaving (for some seconds),
/// announcing (has just begun to leave), needed (leaving, and a partition needs it), stopped, emptied (its process has no data),
/// copying and copied (learners), abandoned (a learner whose process is gone), unreachable (a learner behind a firewall),
/// slow (a learner that has not opened its port yet).
/// </summary>
public sealed class VoterPlanTests
{
    private static readonly TimeSpan Seconds = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("ok", "add")]
    [InlineData("ok ok ok", "wait")]
    [InlineData("ok ok down", "wait")]
    [InlineData("ok ok lost", "add")]
    [InlineData("ok ok stopped", "add")]
    [InlineData("ok ok announcing", "add")]
    [InlineData("ok ok leaving copying", "wait")]
    [InlineData("ok ok leaving slow", "wait")]
    [InlineData("ok ok leaving unreachable", "remove 4")]
    [InlineData("ok ok leaving copied", "promote 4")]
    [InlineData("ok ok leaving ok", "remove 3")]
    [InlineData("ok leaving lost ok", "remove 3")]
    [InlineData("ok ok emptied", "remove 3")]
    [InlineData("ok ok abandoned", "remove 3")]
    [InlineData("ok ok ok copying", "remove 4")]
    [InlineData("ok ok ok ok", "remove 2")]
    public void A_standby_gets_its_vote_before_another_member_loses_it(string members, string step) =>
        Assert.Equal(step, Plan(members, hasStandby: true));

    [Theory]
    [InlineData("ok ok lost", "wait")]
    [InlineData("ok ok announcing", "release 3")]
    [InlineData("ok ok needed", "remove 3")]
    [InlineData("ok announcing stopped", "wait")]
    [InlineData("ok leaving silent", "wait")]
    [InlineData("ok leaving stopped", "remove 3")]
    [InlineData("ok leaving down", "remove 3")]
    [InlineData("ok leaving", "remove 2")]
    [InlineData("leaving announcing stopped", "release 1")]
    [InlineData("leaving", "release 1")]
    [InlineData("leaving down down", "release 1")]
    [InlineData("leaving silent silent silent", "wait")]
    public void Without_a_standby_the_cluster_shrinks_only_to_keep_its_majority(string members, string step) =>
        Assert.Equal(step, Plan(members, hasStandby: false));

    [Theory]
    [InlineData("ok ok ok ok", true, "add")]
    [InlineData("ok ok ok ok lost", false, "remove 5")]
    [InlineData("ok ok ok ok stopped", false, "wait")]
    public void Five_voters_shrink_to_three_when_members_are_lost(string members, bool hasStandby, string step) =>
        Assert.Equal(step, Plan(members, hasStandby, voters: 5));

    [Fact]
    public void No_removal_leaves_a_minority()
    {
        string[] kinds = ["ok", "silent", "down", "lost", "leaving", "needed", "stopped", "emptied"];
        IEnumerable<string> clusters = kinds;
        for (var size = 2; size <= 5; size++)
        {
            clusters = [.. clusters.SelectMany(members => kinds.Select(kind => $"{members} {kind}"))];
            foreach (var members in clusters)
            {
                var seats = SeatsOf(members);
                if (FindStep(seats, hasStandby: false, voters: 3) is VoterStep.Remove(var removed))
                {
                    Assert.True(2 * seats.Count(seat => seat != removed && seat.IsPresent) > size - 1, members);
                }
            }
        }
    }

    /// <summary>Places are a zone and a machine. The first member leads, and one with a plus is a learner that has the data.</summary>
    [Theory]
    [InlineData("a/1 b/2", "a/3 c/4 d/5", "add c/4")]
    [InlineData("/1 /2", "/1 /2 /3", "add /3")]
    [InlineData("a/1 b/2", "a/1 a/3", "add a/3")]
    [InlineData("a/1 a/2 b/3", "b/4 c/3", "add c/3")]
    [InlineData("/1 /1 /2", "/2 /3", "add /3")]
    [InlineData("/1 /1 /1", "/2", "add /2")]
    [InlineData("/1 /1 /2", "/1 /2 /", "wait")]
    [InlineData("a/1 b/1 c/1", "a/2", "wait")]
    [InlineData("/ / /", "a/1", "wait")]
    [InlineData("a/1 b/2 a/3 +c/4", "", "promote 4")]
    [InlineData("a/1 b/2 a/3 c/4", "", "remove 3")]
    [InlineData("a/1 b/2 c/3 +c/4", "", "remove 4")]
    public void Voters_are_spread_over_zones_and_then_over_machines(string members, string standbys, string step)
    {
        var places = members.Split(' ');
        var seats = SeatsOf(string.Join(' ', places.Select(static place => place.StartsWith('+') ? "copied" : "ok")))
            .Zip(places, static (seat, place) => seat with { Place = ProcessPlace.Parse(place.TrimStart('+')) });
        var free = standbys.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static place => new Standby(place, ProcessPlace.Parse(place)));

        var found = FindStep([.. seats], [.. free], voters: 3);

        Assert.Equal(step, found is VoterStep.Add(var address) ? $"add {address}" : Describe(found));
    }

    private static string Plan(string members, bool hasStandby, int voters = 3) => Describe(FindStep(SeatsOf(members), hasStandby, voters));

    private static string Describe(VoterStep? step) => step switch
    {
        VoterStep.Add => "add",
        VoterStep.Promote(var seat) => $"promote {seat.Id}",
        VoterStep.Remove(var seat) => $"remove {seat.Id}",
        VoterStep.Release(var seat) => $"release {seat.Id}",
        _ => "wait",
    };

    private static VoterStep? FindStep(Seat[] seats, bool hasStandby, int voters) =>
        FindStep(seats, hasStandby ? [new Standby("standby", ProcessPlace.Unknown)] : [], voters);

    private static VoterStep? FindStep(Seat[] seats, Standby[] standbys, int voters) => new VoterPlan(
        seats, standbys, arePartitionsMoving: false,
        new ElasticOptions(static _ => Task.FromResult(Enumerable.Empty<Uri>()), voters, 2 * Seconds)).FindStep();

    private static Seat[] SeatsOf(string members) =>
        [.. members.Split(' ').Select(static (kind, i) => SeatOf(kind, new Seat((ulong)i + 1, $"{i + 1}") { IsLeader = i == 0 }))];

    private static Seat SeatOf(string kind, Seat seat) => kind switch
    {
        "ok" => seat,
        "silent" => seat with { Silence = TimeSpan.Zero },
        "down" => seat with { Silence = Seconds, State = ProcessState.Unknown },
        "lost" => seat with { Silence = Hour, State = ProcessState.Unknown },
        "announcing" => seat with { State = ProcessState.Leaving },
        "leaving" => seat with { State = ProcessState.Leaving, StateDuration = Seconds },
        "needed" => SeatOf("leaving", seat) with { IsNeeded = true },
        "stopped" => seat with { State = ProcessState.Stopped },
        "emptied" => seat with { Silence = TimeSpan.Zero, State = ProcessState.Standby },
        "copied" => seat with { IsLearner = true, HasVote = false },
        "copying" => SeatOf("copied", seat) with { HasStarted = false, Silence = TimeSpan.Zero, State = ProcessState.Starting },
        "unreachable" => SeatOf("copying", seat) with { TimeDisconnected = Hour },
        "slow" => SeatOf("unreachable", seat) with { TimeDisconnected = 4 * Seconds },
        "abandoned" => SeatOf("copying", seat) with { Silence = Hour, State = ProcessState.Unknown },
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
