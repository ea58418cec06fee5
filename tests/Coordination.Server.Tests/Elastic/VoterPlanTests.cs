using Coordination.Server.Elastic;

namespace Coordination.Server.Tests.Elastic;

/// <summary>
/// Members are written as words, and numbered from 1: ok, silent (for a moment), down (for some seconds), lost, leaving (for some seconds),
/// announcing (has just begun to leave), needed (leaving, and a partition needs it), stopped, emptied (its process has no data),
/// copying and copied (learners), abandoned (a learner whose process is gone).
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

    private static string Plan(string members, bool hasStandby, int voters = 3) => FindStep(SeatsOf(members), hasStandby, voters) switch
    {
        VoterStep.Add => "add",
        VoterStep.Promote(var seat) => $"promote {seat.Id}",
        VoterStep.Remove(var seat) => $"remove {seat.Id}",
        VoterStep.Release(var seat) => $"release {seat.Id}",
        _ => "wait",
    };

    private static VoterStep? FindStep(Seat[] seats, bool hasStandby, int voters) => new VoterPlan(
        seats, hasStandby ? ["standby"] : [], arePartitionsMoving: false,
        new ElasticOptions(static _ => Task.FromResult(Enumerable.Empty<Uri>()), voters, TimeSpan.FromMinutes(1))).FindStep();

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
        "copying" => SeatOf("copied", seat) with { HasStarted = false, Silence = Hour, State = ProcessState.Starting },
        "abandoned" => SeatOf("copying", seat) with { State = ProcessState.Unknown },
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
