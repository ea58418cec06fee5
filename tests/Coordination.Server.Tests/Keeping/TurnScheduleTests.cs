using Coordination.Server.Keeping;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Keeping;

/// <summary>Tests that no turn is lost and that turns never overlap, even if the grain fails.</summary>
public sealed class TurnScheduleTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly FakeOwner _grain = new();
    private readonly TurnSchedule _schedule;
    private Func<TimeSpan?> _turn = static () => Timeout.InfiniteTimeSpan;
    private Task? _call;
    private int _turns;
    private int _calls;
    private bool _hasEnded;

    public TurnScheduleTests() => _schedule = new TurnSchedule(TakeTurn, TryCallGrainAsync, () => _hasEnded = true, _time);

    private int Turns => Volatile.Read(ref _turns);

    public void Dispose() => _schedule.Dispose();

    [Fact]
    public async Task Without_a_silo_the_node_runs_the_turns_at_once()
    {
        _schedule.TryWake();
        await Eventually.Holds(() => Turns == 1);
    }

    [Fact]
    public void The_first_turn_waits_for_the_grain_which_also_runs_the_later_ones()
    {
        _call = new TaskCompletionSource().Task;
        _schedule.TryWake();
        _schedule.TryAttach(_grain);
        _grain.RunQueued();
        Assert.Equal((1, 1), (Turns, _calls));

        _schedule.TryWake();
        _schedule.TryWake();
        Assert.Equal(1, Turns);
        _grain.RunQueued();
        Assert.Equal((2, 1), (Turns, _calls));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_node_runs_the_first_turn_if_the_call_of_the_grain_hangs_or_fails(bool hangs)
    {
        _call = hangs ? new TaskCompletionSource().Task : Task.FromException(new InvalidOperationException());
        _schedule.TryWake();
        _time.Advance(hangs ? TurnSchedule.GrainTimeout : TimeSpan.Zero);
        await Eventually.Holds(() => Turns == 1);

        // Later turns do not wait, and call the grain again only after a pause.
        _schedule.TryWake();
        await Eventually.Holds(() => Turns == 2);
        Assert.Equal(1, _calls);
        _time.Advance(TurnSchedule.CallPause);
        _schedule.TryWake();
        await Eventually.Holds(() => Volatile.Read(ref _calls) == 2);
    }

    [Fact]
    public async Task The_node_takes_a_turn_from_a_blocked_grain_which_does_not_repeat_it()
    {
        _call = new TaskCompletionSource().Task;
        _schedule.TryAttach(_grain);

        _time.Advance(TurnSchedule.GrainTimeout);
        await Eventually.Holds(() => Turns == 1);
        _grain.RunQueued();

        Assert.Equal((1, 1), (Turns, _calls));
        Assert.Null(_schedule.Owner);
    }

    [Fact]
    public async Task The_node_takes_over_from_a_deactivated_grain_but_not_from_its_successor()
    {
        var earlier = new FakeOwner();
        _schedule.TryAttach(earlier);
        _schedule.TryAttach(_grain);

        _schedule.Detach(earlier);
        Assert.Same(_grain, _schedule.Owner);
        _schedule.Detach(_grain);

        await Eventually.Holds(() => Turns == 1);
    }

    [Fact]
    public void A_turn_is_repeated_at_the_time_that_it_asks_for()
    {
        _turn = static () => TimeSpan.FromMinutes(1);
        _schedule.TryAttach(_grain);
        _grain.RunQueued();

        _time.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(1, _grain.Posts);
        _time.Advance(TimeSpan.FromSeconds(1));
        _grain.RunQueued();

        Assert.Equal(2, Turns);
    }

    [Fact]
    public void A_wake_up_during_the_last_turn_postpones_the_end()
    {
        _turn = () =>
        {
            Assert.True(Turns > 0 || _schedule.TryWake());
            return null;
        };
        _schedule.TryAttach(_grain);
        _grain.RunQueued();

        Assert.Equal((2, true, true), (Turns, _hasEnded, _grain.IsReleased));
        Assert.False(_schedule.TryWake());
        Assert.False(_schedule.TryAttach(_grain));
    }

    [Fact]
    public async Task Turns_never_overlap_and_see_the_last_event_while_grains_come_and_go()
    {
        int running = 0, overlaps = 0, events = 0, seen = 0;
        _turn = () =>
        {
            Interlocked.Add(ref overlaps, Interlocked.Increment(ref running) - 1);
            Volatile.Write(ref seen, Volatile.Read(ref events));
            Thread.Yield();
            Interlocked.Decrement(ref running);
            return Timeout.InfiniteTimeSpan;
        };

        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() =>
        {
            for (var i = 0; i < 1000; i++)
            {
                var grain = new FakeOwner(runsAtOnce: i % 2 == 0);
                _schedule.TryAttach(grain);
                _schedule.Detach(grain);
                Interlocked.Increment(ref events);
                _schedule.TryWake();
            }
        })));

        await Eventually.Holds(() => Volatile.Read(ref seen) == 3000);
        Assert.Equal(0, overlaps);
    }

    private TimeSpan? TakeTurn()
    {
        var next = _turn();
        Interlocked.Increment(ref _turns);
        return next;
    }

    private Task? TryCallGrainAsync()
    {
        Interlocked.Increment(ref _calls);
        return _call;
    }
}
