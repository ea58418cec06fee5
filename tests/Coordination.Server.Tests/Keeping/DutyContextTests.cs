using Coordination.Server.Keeping;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Keeping;

/// <summary>Tests that a duty continues in the turns of its grain, and that no grain can strand it.</summary>
public sealed class DutyContextTests
{
    [Theory]
    [InlineData("runs")]
    [InlineData("is blocked")]
    [InlineData("is deactivated")]
    [InlineData("is replaced")]
    [InlineData("stops with its node")]
    public async Task A_waiting_duty_continues_once_when_its_grain(string fate)
    {
        var (time, grain, response, steps) = (new FakeTimeProvider(), new FakeOwner(), new TaskCompletionSource(), 0);
        DutyContext context = null!;
        Task? duty = null;
        using var turns = new TurnSchedule(() => context.RunTurn(StartDuty), static () => Task.CompletedTask, static () => { }, time);
        context = new DutyContext(turns.TryWake);
        turns.TryAttach(grain);
        grain.RunQueued();
        response.SetResult();
        await Eventually.Holds(() => grain.Posts == 2);
        Assert.Equal(0, steps);

        var happen = fate switch
        {
            "runs" => grain.RunQueued,
            "is blocked" => () => time.Advance(TurnSchedule.GrainTimeout),
            "is deactivated" => () => turns.Detach(grain),
            "is replaced" => () => turns.TryAttach(new FakeOwner(runsAtOnce: true)),
            _ => (Action)turns.Dispose + context.Wake,
        };
        happen();

        await Eventually.Holds(() => duty!.IsCompletedSuccessfully);
        grain.RunQueued();
        Assert.Equal(1, steps);

        TimeSpan? StartDuty()
        {
            duty ??= RunDutyAsync();
            return Timeout.InfiniteTimeSpan;
        }

        async Task RunDutyAsync()
        {
            await response.Task;
            Interlocked.Increment(ref steps);
        }
    }
}
