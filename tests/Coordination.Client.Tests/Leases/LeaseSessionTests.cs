using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Leases;

public sealed class LeaseSessionTests : IAsyncLifetime
{
    private static readonly TimeSpan Third = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(2.5);

    private readonly WatchedTime _time = new();
    private readonly List<IAsyncDisposable> _owned = [];
    private CoordinationClient? _client;
    private string? _user;

    private static CancellationToken Cancelled => TestLimits.Token;

    private FakeServer Server => (FakeServer)_owned[0];

    public async ValueTask InitializeAsync() => _owned.Add(await FakeServer.Start());

    [Fact]
    public async Task A_renewal_is_sent_after_a_third_of_the_time_to_live()
    {
        var session = await Open(Server);
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();

        Assert.Equal(session.Id.Value, await call.NextRequest());
    }

    [Fact]
    public async Task A_renewal_that_is_due_soon_is_sent_in_a_batch_with_one_that_is_due()
    {
        var session = await Open(Server);
        var other = await OpenAfter(TimeSpan.FromSeconds(0.5));
        _time.Advance(Third - TimeSpan.FromSeconds(0.5));
        var call = await Server.Leases.NextCall();

        Assert.Equal(session.Id.Value, await call.NextRequest());
        Assert.Equal(other.Id.Value, await call.NextRequest());
    }

    [Fact]
    public async Task A_renewal_that_is_due_later_is_not_sent_early()
    {
        var session = await Open(Server);
        var other = await OpenAfter(TimeSpan.FromSeconds(1));
        _time.Advance(Third - TimeSpan.FromSeconds(1));
        var call = await Server.Leases.NextCall();
        Assert.Equal(session.Id.Value, await call.NextRequest());

        _time.Advance(await _time.NextTimer(due => due == TimeSpan.FromSeconds(1)));

        Assert.Equal(other.Id.Value, await call.NextRequest());
    }

    [Fact]
    public async Task A_renewal_is_valid_from_the_time_it_was_sent()
    {
        var session = await Open(Server);
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();
        await call.NextRequest();
        _time.Advance(TimeSpan.FromSeconds(2));
        await call.Answer(session.Id.Value, 9);
        await _time.NextTimer(due => due == TimeSpan.FromSeconds(1));

        // Sent at 3 s and valid for nine tenths of 9 s. It is 5 s now.
        Assert.Equal(TimeSpan.FromSeconds(6.1), session.Remaining);
    }

    [Fact]
    public async Task A_session_is_lost_before_the_server_can_expire_its_lease()
    {
        var session = await Open(Server);

        _time.Advance(TimeSpan.FromSeconds(8.1) - TimeSpan.FromTicks(1));
        Assert.False(session.IsLost);
        _time.Advance(TimeSpan.FromMilliseconds(1));

        Assert.Equal(LeaseLossCause.NotRenewedInTime, session.Cause);
        await Lost(session);
        Assert.Equal(TimeSpan.Zero, session.Remaining);
    }

    [Fact]
    public async Task A_lost_session_stays_lost_after_a_late_response()
    {
        var session = await Open(Server);
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();
        await call.NextRequest();
        _time.Advance(TimeSpan.FromSeconds(20));
        await Lost(session);

        session.Renewed(_time.GetTimestamp(), TimeSpan.FromSeconds(9));

        Assert.True(session.IsLost);
    }

    [Fact]
    public async Task A_lease_that_no_longer_exists_ends_only_its_own_session()
    {
        var session = await Open(Server);
        var other = await Open();
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();
        long[] renewed = [await call.NextRequest(), await call.NextRequest()];
        Assert.Equal([session.Id.Value, other.Id.Value], renewed.Order());

        await call.Answer(session.Id.Value, 0);
        await Lost(session);

        Assert.Equal(LeaseLossCause.GoneAtServer, session.Cause);
        Assert.False(other.IsLost);
    }

    [Fact]
    public async Task A_renewal_is_sent_again_when_its_stream_breaks()
    {
        var session = await Open(Server);
        _time.Advance(Third);
        var first = await Server.Leases.NextCall();
        await first.NextRequest();
        first.Break();
        _time.Advance(await _time.NextTimer(due => due.TotalMilliseconds is >= 50 and <= 100));

        var second = await Server.Leases.NextCall();

        Assert.Equal(session.Id.Value, await second.NextRequest());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_session_survives_when_several_servers_of_a_large_cluster_are_silent(bool hasExpiredToken)
    {
        _user = hasExpiredToken ? "app" : null;
        await using var second = await FakeServer.Start();
        await using var third = await FakeServer.Start();
        await using var healthy = await FakeServer.Start();
        var session = await Open(Server, second, third, healthy);
        if (hasExpiredToken)
        {
            // A member that is cut off rejects the token immediately, but cannot issue a new one.
            second.Users.OnAuthenticate = static (_, call) => new TaskCompletionSource().Task.WaitAsync(call.CancellationToken);
            second.Users.Expire();
            healthy.Users.Expire();
        }

        _time.Advance(Third);
        await (await Server.Leases.NextCall()).NextRequest();
        _time.Advance(await _time.NextTimer(due => due == AnswerMax));

        var hedged = await healthy.Leases.NextCall();
        await hedged.Answer(await hedged.NextRequest(), 9);
        var pause = await _time.NextTimer(due => due.TotalMilliseconds is >= 50 and <= 100);

        Assert.Equal(TimeSpan.FromSeconds(8.1), session.Remaining);
        _time.Advance(pause);
        Assert.Equal(session.Id.Value, await (await healthy.Leases.NextCall()).NextRequest());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_renewal_without_a_response_is_sent_to_another_server(int timesListed)
    {
        await using var other = await FakeServer.Start();
        var session = await Open([.. Enumerable.Repeat(Server, timesListed), other]);
        _time.Advance(Third);
        var silent = await Server.Leases.NextCall();
        await silent.NextRequest();
        _time.Advance(await _time.NextTimer(due => due == AnswerMax));
        _time.Advance(await _time.NextTimer(due => due.TotalMilliseconds is >= 50 and <= 100));

        var call = await other.Leases.NextCall();
        Assert.Equal(session.Id.Value, await call.NextRequest());
        await call.Answer(session.Id.Value, 9);
        await _time.NextTimer(due => due == Third);

        Assert.Equal(TimeSpan.FromSeconds(8.1), session.Remaining);
    }

    [Fact]
    public async Task A_renewal_without_a_response_is_repeated_on_a_new_connection()
    {
        await Open(Server);
        _time.Advance(Third);
        var silent = await Server.Leases.NextCall();
        await silent.NextRequest();
        _time.Advance(await _time.NextTimer(due => due == AnswerMax));
        _time.Advance(await _time.NextTimer(due => due.TotalMilliseconds is >= 50 and <= 100));

        Assert.NotEqual(silent.Peer, (await Server.Leases.NextCall()).Peer);
    }

    [Fact]
    public async Task Sessions_end_with_their_client()
    {
        var session = await Open(Server);

        await _client!.DisposeAsync();

        await Lost(session);
        Assert.Equal(LeaseLossCause.Disposed, session.Cause);
        await session.DisposeAsync();
    }

    [Fact]
    public async Task A_callback_that_throws_does_not_end_the_renewal_of_other_leases()
    {
        var session = await Open(Server);
        var other = await Open();
        await using var registration = session.LostToken.Register(() => throw new InvalidOperationException("A bug of the program's."));
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();
        await call.NextRequest();
        await call.NextRequest();
        await call.Answer(session.Id.Value, 0);
        await call.Answer(other.Id.Value, 9);
        _time.Advance(await _time.NextTimer(due => due == Third));

        Assert.Equal(other.Id.Value, await call.NextRequest());
    }

    public async ValueTask DisposeAsync()
    {
        if (_client is not null)
        {
            await _client.DisposeAsync();
        }

        foreach (var owned in Enumerable.Reverse(_owned))
        {
            await owned.DisposeAsync();
        }
    }

    /// <summary>Opens a session of 9 seconds, and waits until the client has set the timer of its first renewal.</summary>
    private async Task<LeaseSession> Open(params FakeServer[] servers)
    {
        // The loop is started and signalled for the first session, so it sets its timer twice.
        var timers = _client is null ? 2 : 1;
        if (_client is null)
        {
            var options = FakeServer.Options(servers.Select(server => server.Url));
            options.TimeProvider = _time;
            options.AttemptTimeout = AnswerMax;
            (options.UserName, options.Password) = (_user, _user);
            _client = new CoordinationClient(options);
        }

        var session = await _client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(9), Cancelled);
        for (; timers > 0; timers--)
        {
            await _time.NextTimer(due => due == Third);
        }

        return session;
    }

    /// <summary>Opens a second session later, and waits until the client has set the timer of the first renewal again.</summary>
    private async Task<LeaseSession> OpenAfter(TimeSpan time)
    {
        _time.Advance(time);
        var session = await _client!.Leases.OpenSessionAsync(TimeSpan.FromSeconds(9), Cancelled);
        await _time.NextTimer(due => due == Third - time);
        return session;
    }

    /// <summary>Waits until a session is lost.</summary>
    private static async Task Lost(LeaseSession session)
    {
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = session.LostToken.Register(told.SetResult);
        await told.Task.WaitAsync(Cancelled);
    }
}
