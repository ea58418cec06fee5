using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Leases;

/// <summary>Sessions that last longer than a timer can run, and sessions during a suspend.</summary>
public sealed class LeaseClockTests : IAsyncLifetime
{
    private readonly WatchedTime _awake = new();
    private FakeServer _server = null!;
    private CoordinationClient _client = null!;
    private long _suspendedNanoseconds;

    private static CancellationToken Cancelled => TestLimits.Token;

    public async ValueTask InitializeAsync()
    {
        _server = await FakeServer.Start();
        var options = FakeServer.Options(_server.Url);
        var start = _awake.GetTimestamp();
        options.TimeProvider = new SuspendAwareTime(
            _awake, () => (long)_awake.GetElapsedTime(start).TotalNanoseconds + Interlocked.Read(ref _suspendedNanoseconds));
        _client = new CoordinationClient(options);
    }

    [Fact]
    public async Task A_session_is_lost_immediately_after_a_suspend_longer_than_its_lease()
    {
        await using var session = await _client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Cancelled);

        Suspend(TimeSpan.FromMinutes(1));

        Assert.True(session.IsLost);
        Assert.Equal(TimeSpan.Zero, session.Remaining);
        Assert.Equal(LeaseLossCause.NotRenewedInTime, session.Cause);
        _awake.Advance(SuspendAwareTime.CheckInterval);
        await Lost(session);
    }

    [Fact]
    public async Task A_renewal_that_became_due_during_a_suspend_is_sent_soon_after_it()
    {
        await using var session = await _client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Cancelled);

        Suspend(TimeSpan.FromSeconds(30));
        _awake.Advance(SuspendAwareTime.CheckInterval);

        Assert.Equal(session.Id.Value, await (await _server.Leases.NextCall()).NextRequest());
        Assert.False(session.IsLost);
    }

    [Theory]
    [InlineData(55)]
    [InlineData(200)]
    [InlineData(100_000)]
    public async Task A_lease_can_last_longer_than_a_timer_can_run(int days)
    {
        await using var session = await _client.Leases.OpenSessionAsync(TimeSpan.FromDays(days), Cancelled);
        Assert.Equal(TimeSpan.FromDays(days) * 0.9, session.Remaining);

        Suspend(TimeSpan.FromDays(days * 0.9) - TimeSpan.FromMinutes(1));
        Assert.False(session.IsLost);
        Suspend(TimeSpan.FromMinutes(2));

        Assert.True(session.IsLost);
        _awake.Advance(SuspendAwareTime.CheckInterval);
        await Lost(session);
    }

    [Fact]
    public async Task An_unsupported_time_to_live_is_rejected_without_a_request()
    {
        var refusal = await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => _client.Leases.OpenSessionAsync(TimeSpan.MaxValue, Cancelled));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => _client.Leases.GrantAsync(TimeSpan.MaxValue, cancellationToken: Cancelled));

        Assert.StartsWith("timeToLive is TimeSpan.MaxValue; ", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, _server.Leases.Granted);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static async Task Lost(LeaseSession session)
    {
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = session.LostToken.Register(lost.SetResult);
        await lost.Task.WaitAsync(Cancelled);
    }

    private void Suspend(TimeSpan duration) => Interlocked.Add(ref _suspendedNanoseconds, (long)duration.TotalNanoseconds);
}
