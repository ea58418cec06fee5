namespace Coordination.Client.Tests.Locks;

public sealed class StreamedLockTests : IDropListener
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly SetTime _time = new();
    private readonly TaskCompletionSource _dropped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LockStreamClient _client = new(overdueTicks: 100);
    private readonly StreamedLock _ticket;

    public StreamedLockTests()
    {
        _ticket = new StreamedLock(new LockEntry { Key = "a/1", Queue = "a/", Lease = new LeaseId(1), Permits = 1 }, _time);
        _client.Begin(_ticket);
    }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_stage_keeps_its_first_outcome()
    {
        var turn = WaitAsync(LockStage.Waiting);
        _ticket.Report(LockOutcome.Queued);
        Assert.False(turn.IsCompleted);

        _ticket.Report(LockOutcome.Granted);
        _ticket.Report(LockOutcome.Lost);

        Assert.Equal(
            [LockOutcome.Granted, LockOutcome.Queued, LockOutcome.Granted, LockOutcome.Lost],
            await Task.WhenAll(turn, WaitAsync(LockStage.Entering), WaitAsync(LockStage.Waiting), WaitAsync(LockStage.Releasing)));
    }

    [Fact]
    public async Task A_tick_ends_a_wait_whose_time_is_up_even_without_a_connection()
    {
        var entry = WaitAsync(LockStage.Entering);
        Tick(Patience - TimeSpan.FromTicks(1));
        Assert.False(entry.IsCompleted);

        Tick(TimeSpan.FromTicks(1));

        Assert.Equal(LockOutcome.Late, await entry.WaitAsync(Cancelled));
        Assert.Null(_ticket.End);
    }

    [Fact]
    public void A_timeout_that_is_reported_late_does_not_end_the_next_wait()
    {
        _ = WaitAsync(LockStage.Entering);
        _time.Now += Patience;
        _ticket.Report(LockOutcome.Granted);
        var release = WaitAsync(LockStage.Releasing);

        _ticket.Report(LockOutcome.Late);

        Assert.False(release.IsCompleted);
    }

    [Fact]
    public async Task A_cancelled_wait_leaves_the_outcome_to_the_next_one()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _ticket.WaitAsync(LockStage.Entering, Patience, new CancellationToken(canceled: true)));

        _ticket.Report(LockOutcome.Busy);

        Assert.Equal(LockOutcome.Busy, await WaitAsync(LockStage.Entering));
    }

    [Fact]
    public async Task A_holder_learns_of_a_loss_before_and_after_it_listens()
    {
        Assert.True(_ticket.TryListen(this));

        _ticket.Report(LockOutcome.Unconfirmed);

        await _dropped.Task.WaitAsync(Cancelled);
        Assert.False(_ticket.TryListen(this));
    }

    void IDropListener.OnDropped() => _dropped.SetResult();

    private Task<LockOutcome> WaitAsync(LockStage stage) => _ticket.WaitAsync(stage, Patience, Cancelled);

    private void Tick(TimeSpan passed)
    {
        _time.Now += passed;
        List<(LockTicket Ticket, LockOutcome Outcome)> outcomes = [];
        _client.Tick(outcomes);
        outcomes.ForEach(static each => each.Ticket.Report(each.Outcome));
    }

    private sealed class SetTime : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
