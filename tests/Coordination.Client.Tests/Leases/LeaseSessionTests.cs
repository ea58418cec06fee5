using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Leases;

public sealed class LeaseSessionTests : IAsyncLifetime
{
    private static readonly TimeSpan Third = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(2.5);

    private readonly FakeTimeProvider _time = new();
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
    public async Task A_renewal_is_valid_from_the_time_it_was_sent()
    {
        var session = await Open(Server);
        _time.Advance(Third);
        var call = await Server.Leases.NextCall();
        await call.NextRequest();
        _time.Advance(TimeSpan.FromSeconds(1));
        await call.Answer(session.Id.Value, 9);

        // Sent at 3 s and valid for nine tenths of 9 s. It is 4 s now.
        await Eventually.Holds(() => session.Remaining == TimeSpan.FromSeconds(7.1));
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
        (second.Leases.IsSilent, third.Leases.IsSilent, healthy.Leases.IsSilent) = (true, true, true);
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
        (Server.Leases.IsSilent, healthy.Leases.IsSilent) = (true, false);
        _time.Advance(AnswerMax);

        var call = await healthy.Leases.NextCall();
        await call.Answer(await call.NextRequest(), 9);

        await Eventually.Holds(() => session.Remaining == TimeSpan.FromSeconds(8.1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_renewal_without_a_response_is_sent_to_another_server(int timesListed)
    {
        await using var other = await FakeServer.Start();
        other.Leases.IsSilent = true;
        var session = await Open([.. Enumerable.Repeat(Server, timesListed), other]);
        _time.Advance(Third);
        var silent = await Server.Leases.NextCall();
        await silent.NextRequest();
        (Server.Leases.IsSilent, other.Leases.IsSilent) = (true, false);
        _time.Advance(AnswerMax);

        var call = await other.Leases.NextCall();
        Assert.Equal(session.Id.Value, await call.NextRequest());
        await call.Answer(session.Id.Value, 9);

        await Eventually.Holds(() => session.Remaining == TimeSpan.FromSeconds(8.1));
    }

    [Fact]
    public async Task A_renewal_without_a_response_is_repeated_on_a_new_connection()
    {
        await Open(Server);
        _time.Advance(Third);
        var silent = await Server.Leases.NextCall();
        await silent.NextRequest();
        _time.Advance(AnswerMax);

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
        await Eventually.Holds(() => other.Remaining == TimeSpan.FromSeconds(8.1));
        _time.Advance(Third);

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

    /// <summary>Opens a session of 9 seconds, and waits until the client has a link for its renewals.</summary>
    private async Task<LeaseSession> Open(params FakeServer[] servers)
    {
        if (_client is null)
        {
            var options = FakeServer.Options(servers.Select(server => server.Url));
            options.TimeProvider = _time;
            options.AttemptTimeout = AnswerMax;
            (options.UserName, options.Password) = (_user, _user);
            _client = new CoordinationClient(options);
        }

        var session = await _client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(9), Cancelled);
        await Eventually.Holds(() => _client.Connections.Session.Kind is not null);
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
