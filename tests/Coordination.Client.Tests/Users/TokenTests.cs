using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Users;

public sealed class TokenTests : IAsyncLifetime
{
    private readonly WatchedTime _time = new();
    private FakeServer _server = null!;
    private CoordinationClient _client = null!;

    private static CancellationToken Cancelled => TestLimits.Token;

    public async ValueTask InitializeAsync()
    {
        _server = await FakeServer.Start();
        _server.Users.Token = "none that was given out";
        var options = FakeServer.Options(_server.Url);
        (options.UserName, options.Password) = ("alice", "secret");
        options.TimeProvider = _time;
        _client = new CoordinationClient(options);
    }

    [Fact]
    public async Task A_token_is_requested_with_the_first_call_and_reused()
    {
        List<(string, string)> asked = [];
        _server.Users.OnAuthenticate = (request, _) =>
        {
            asked.Add((request.Name, request.Password));
            return Task.CompletedTask;
        };

        await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        await _client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        await _client.KeyValues.GetAsync("k", new ReadOptions { AllowStale = true }, Cancelled);

        Assert.Equal([("alice", "secret")], asked);
    }

    [Fact]
    public async Task A_write_with_an_expired_token_is_retried_with_a_new_one()
    {
        await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        _server.Users.Expire();

        Assert.Equal(2, (await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled)).Revision);
        Assert.Equal((2, 3), (_server.Users.Tokens, _server.KeyValues.Puts));
    }

    [Fact]
    public async Task Calls_that_need_a_token_at_the_same_time_share_one()
    {
        await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        _server.Users.Expire();

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => _client.KeyValues.GetAsync("k", cancellationToken: Cancelled)));

        Assert.Equal(2, _server.Users.Tokens);
    }

    [Fact]
    public async Task A_cancelled_caller_does_not_cancel_the_token_request_of_others()
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _server.Users.OnAuthenticate = (_, _) =>
        {
            asked.SetResult();
            return answer.Task;
        };
        using var giveUp = new CancellationTokenSource();
        var first = _client.KeyValues.GetAsync("k", cancellationToken: giveUp.Token);
        await asked.Task.WaitAsync(Cancelled);
        var second = _client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        answer.SetResult();

        Assert.Equal(1, (await second).Revision);
        Assert.Equal(1, _server.Users.Tokens);
    }

    [Fact]
    public async Task A_new_token_that_is_refused_is_not_requested_again()
    {
        _server.KeyValues.OnPut = (_, _) => throw new RpcException(
            new Status(StatusCode.Unauthenticated, "etcdserver: invalid auth token"));

        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(
            () => _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));

        Assert.Equal(CoordinationError.Unauthenticated, refusal.Error);
        Assert.Equal((2, 2), (_server.Users.Tokens, _server.KeyValues.Puts));
    }

    [Fact]
    public async Task A_wrong_password_throws_and_the_call_is_not_sent()
    {
        _server.Users.OnAuthenticate = (_, _) => throw new RpcException(
            new Status(StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password"));

        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(
            () => _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));

        Assert.Equal(CoordinationError.Unauthenticated, refusal.Error);
        Assert.Equal(0, _server.KeyValues.Puts);
        await Assert.ThrowsAsync<RequestRefusedException>(
            () => _client.Watches.WatchAsync("k", cancellationToken: Cancelled).FirstAsync(Cancelled).AsTask());
    }

    [Fact]
    public async Task A_password_that_was_rejected_twice_is_sent_again_only_after_a_pause()
    {
        var signIns = 0;
        _server.Users.OnAuthenticate = (_, _) =>
        {
            signIns++;
            throw new RpcException(new Status(StatusCode.InvalidArgument, CallFailure.PasswordRejected));
        };

        for (var call = 0; call < 5; call++)
        {
            await Assert.ThrowsAsync<RequestRefusedException>(() => _client.KeyValues.GetAsync("k", cancellationToken: Cancelled));
        }

        Assert.Equal(2, signIns);
        _server.Users.OnAuthenticate = null;
        _time.Advance(TimeSpan.FromSeconds(2));
        await _client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
    }

    [Fact]
    public async Task A_client_that_cannot_sign_in_ends_its_open_renewal_stream()
    {
        var third = TimeSpan.FromSeconds(4);
        await _client.Leases.OpenSessionAsync(3 * third, Cancelled);
        await Eventually.Holds(() => _client.Connections.Session.Kind is not null);
        _server.Users.Expire();
        var signIns = 0;
        _server.Users.OnAuthenticate = (_, _) =>
        {
            Interlocked.Increment(ref signIns);
            throw new RpcException(new Status(StatusCode.ResourceExhausted, "too many sign-ins"));
        };
        await Assert.ThrowsAsync<RequestRefusedException>(() => _client.KeyValues.GetAsync("k", cancellationToken: Cancelled));

        _time.Advance(third);

        await Eventually.Holds(() => _client.Connections.Session.Kind is null);
        Assert.InRange(Volatile.Read(ref signIns), 2, int.MaxValue);
    }

    [Fact]
    public async Task A_server_without_users_is_called_without_a_token_until_it_has_some()
    {
        _server.Users.Token = null;
        _server.Users.OnAuthenticate = (_, _) => throw new RpcException(
            new Status(StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled"));
        await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);

        _server.Users.OnAuthenticate = null;
        _server.Users.Expire();
        await _client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);

        Assert.Equal(1, _server.Users.Tokens);
    }

    [Fact]
    public async Task A_call_uses_another_server_when_a_token_request_times_out()
    {
        await using var other = await FakeServer.Start();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _server.Users.OnAuthenticate = (_, context) =>
        {
            asked.SetResult();
            return new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
        };
        var options = FakeServer.Options(_server.Url, other.Url);
        (options.UserName, options.Password, options.TimeProvider) = ("alice", "secret", _time);
        await using var client = new CoordinationClient(options);

        var writing = client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        await asked.Task.WaitAsync(Cancelled);
        _time.Advance(options.AttemptTimeout);
        _time.Advance(await _time.NextTimer(due => due < TimeSpan.FromSeconds(2)));

        Assert.Equal(2, (await writing).Revision);
        Assert.Equal((0, 1), (_server.KeyValues.Puts, other.KeyValues.Puts));
    }

    [Theory]
    [InlineData("rpc error: code = PermissionDenied desc = etcdserver: permission denied")]
    [InlineData("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token")]
    public async Task A_refused_watch_is_retried_once_with_a_new_token(string reason)
    {
        await using var watch = _client.Watches.WatchAsync("k", cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        var moving = watch.MoveNextAsync().AsTask();
        var refusal = new Etcd.WatchResponse { Created = true, Canceled = true, WatchId = -1, CancelReason = reason };
        var first = await _server.Watches.NextCall();
        await first.NextRequest();
        await first.Send(refusal);
        var second = await _server.Watches.NextCall();
        await second.Create(revision: 5);
        Assert.Equal(["t1", "t2"], new[] { first.Token, second.Token });
        await second.Send(WatchCall.Put("k", 6));
        Assert.True(await moving);

        moving = watch.MoveNextAsync().AsTask();
        second.Break();
        _time.Advance(await _time.NextTimer(due => due < TimeSpan.FromSeconds(1)));
        foreach (var token in new[] { "t2", "t3" })
        {
            var call = await _server.Watches.NextCall();
            await call.NextRequest();
            Assert.Equal(token, call.Token);
            await call.Send(refusal);
        }

        await Assert.ThrowsAsync<RequestRefusedException>(() => moving);
    }

    [Fact]
    public async Task The_watch_of_a_holder_ends_when_a_member_has_no_memory_for_it()
    {
        const string Reason = "rpc error: code = ResourceExhausted desc = coordination: this member has no memory for more watches";
        var first = _client.Watches.WatchAsync("k", new WatchOptions { EndsWhenDeclined = true }, Cancelled).FirstAsync(Cancelled).AsTask();
        var call = await _server.Watches.NextCall();
        await call.NextRequest();

        await call.Send(new Etcd.WatchResponse { Created = true, Canceled = true, WatchId = -1, CancelReason = Reason });

        await Assert.ThrowsAsync<RequestRefusedException>(() => first);
    }

    [Fact]
    public async Task Lease_renewals_continue_with_a_new_token()
    {
        var third = TimeSpan.FromSeconds(4);
        var session = await _client.Leases.OpenSessionAsync(3 * third, Cancelled);
        await Eventually.Holds(() => _client.Connections.Session.Kind is not null);
        _time.Advance(third);
        var first = await _server.Leases.NextCall();
        await first.NextRequest();
        _server.Users.Expire();
        first.Break();

        var second = await _server.Leases.NextCall();

        Assert.Equal(session.Id.Value, await second.NextRequest());
        Assert.Equal(2, _server.Users.Tokens);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
    }
}
