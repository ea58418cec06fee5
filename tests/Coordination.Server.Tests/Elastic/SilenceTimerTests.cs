using Coordination.Server.Elastic;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Elastic;

/// <summary>A leader with one other voter observes a new member once a second. A lost member is replaced after 15 seconds.</summary>
public sealed class SilenceTimerTests
{
    private static readonly Seat Copying = new(3, "3")
    {
        IsLearner = true,
        HasVote = false,
        HasStarted = false,
        State = ProcessState.Starting,
    };

    private static readonly ElasticOptions Options = new(
        static _ => Task.FromResult(Enumerable.Empty<Uri>()), 3, TimeSpan.FromSeconds(15));

    private readonly FakeTimeProvider _time = new();
    private readonly SilenceTimer _timer;

    public SilenceTimerTests() => _timer = new SilenceTimer(_time);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_member_is_removed_only_after_15_seconds_without_reports(bool isConnected)
    {
        var learner = Copying with { IsConnected = isConnected };
        Assert.False(IsRemovedWithin(10, learner));

        Assert.False(IsRemovedWithin(14, learner with { State = ProcessState.Unknown }));
        Assert.True(IsRemovedWithin(1, learner with { State = ProcessState.Unknown }));
    }

    [Fact]
    public void A_long_copy_survives_short_gaps_in_its_reports_and_its_connection()
    {
        for (var gap = 0; gap < 3; gap++)
        {
            Assert.False(IsRemovedWithin(600, Copying));
            Assert.False(IsRemovedWithin(5, Copying with { State = ProcessState.Unknown }));
            Assert.False(IsRemovedWithin(5, Copying with { IsConnected = false }));
        }
    }

    [Fact]
    public void A_member_has_15_seconds_to_respond_after_a_long_copy()
    {
        var started = Copying with { HasStarted = true, State = ProcessState.Member };
        Assert.False(IsRemovedWithin(600, Copying));

        Assert.False(IsRemovedWithin(14, started));
        Assert.True(IsRemovedWithin(1, started));
    }

    [Fact]
    public void A_new_member_behind_a_firewall_is_removed_after_30_seconds()
    {
        Assert.False(IsRemovedWithin(30, Copying with { IsConnected = false }));
        Assert.True(IsRemovedWithin(1, Copying with { IsConnected = false }));
    }

    [Fact]
    public void A_new_member_whose_connection_keeps_breaking_is_removed()
    {
        for (var gap = 0; gap < 29; gap++)
        {
            Assert.False(IsRemovedWithin(1, Copying));
            Assert.False(IsRemovedWithin(1, Copying with { IsConnected = false }));
        }

        Assert.True(IsRemovedWithin(1, Copying with { IsConnected = false }));
    }

    [Fact]
    public void A_new_leader_starts_the_times_again()
    {
        var gone = Copying with { State = ProcessState.Unknown, IsConnected = false };
        Assert.True(IsRemovedWithin(16, gone));

        _timer.Reset();
        _time.Advance(TimeSpan.FromHours(1));

        Assert.False(IsRemovedWithin(15, gone));
    }

    private bool IsRemovedWithin(int seconds, Seat learner) => Enumerable.Range(0, seconds).Any(_ =>
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        var seats = _timer.Measure([new Seat(1, "1") { IsLeader = true }, new Seat(2, "2"), learner], new HashSet<ulong> { 1, 2 });
        return new VoterPlan(seats, [], arePartitionsMoving: false, Options).FindStep() is VoterStep.Remove;
    });
}
