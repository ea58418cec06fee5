using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Connections;

public sealed class FailoverTests
{
    private static readonly RpcException RequestTimedOut = new(new Status(StatusCode.Unavailable, "etcdserver: request timed out"));

    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task A_read_uses_the_next_endpoint_when_a_connection_is_refused()
    {
        await using var server = await FakeServer.Start();
        await using var client = new CoordinationClient(UnusedUrl(), server.Url);

        Assert.Equal(1, (await client.KeyValues.GetAsync("k", cancellationToken: Cancelled)).Revision);
    }

    [Fact]
    public async Task A_read_uses_the_next_endpoint_when_one_is_unavailable()
    {
        await using var bad = await FakeServer.Start();
        await using var good = await FakeServer.Start();
        bad.KeyValues.OnRange = (_, _) => throw RequestTimedOut;
        await using var client = new CoordinationClient(bad.Url, good.Url);

        await client.KeyValues.GetAsync("k", cancellationToken: Cancelled);

        Assert.Equal((1, 1), (bad.KeyValues.Ranges, good.KeyValues.Ranges));
    }

    [Fact]
    public async Task A_read_uses_the_next_endpoint_when_an_attempt_times_out()
    {
        await using var silent = await FakeServer.Start();
        await using var good = await FakeServer.Start();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        silent.KeyValues.OnRange = (_, context) => Silence<Etcd.RangeResponse>(asked, context);
        var (client, time) = Connect(silent.Url, good.Url);
        await using var _ = client;

        var reading = client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        await asked.Task.WaitAsync(Cancelled);
        time.Advance(TimeSpan.FromSeconds(3));
        time.Advance(await time.NextTimer(IsRetryDelay));

        Assert.Equal(1, (await reading).Revision);
    }

    [Fact]
    public async Task A_write_uses_the_next_endpoint_when_it_was_certainly_not_sent()
    {
        await using var server = await FakeServer.Start();
        await using var client = new CoordinationClient(UnusedUrl(), server.Url);

        Assert.Equal(2, (await client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled)).Revision);
    }

    [Theory]
    [InlineData(StatusCode.Unavailable, "etcdserver: no leader")]
    [InlineData(StatusCode.Unknown, "etcdserver: too many requests")]
    [InlineData(StatusCode.Unavailable, "coordination: this member is a witness and has no data; use the endpoints of n1")]
    public async Task A_write_that_a_server_rejected_before_processing_is_retried(StatusCode code, string message)
    {
        await using var bad = await FakeServer.Start();
        await using var good = await FakeServer.Start();
        bad.KeyValues.OnPut = (_, _) => throw new RpcException(new Status(code, message));
        await using var client = new CoordinationClient(bad.Url, good.Url);

        await client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);

        Assert.Equal((1, 1), (bad.KeyValues.Puts, good.KeyValues.Puts));
    }

    [Fact]
    public async Task A_write_that_timed_out_in_the_server_has_an_unknown_outcome_and_is_not_retried()
    {
        await using var bad = await FakeServer.Start();
        await using var good = await FakeServer.Start();
        bad.KeyValues.OnPut = (_, _) => throw RequestTimedOut;
        await using var client = new CoordinationClient(bad.Url, good.Url);

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));

        Assert.Equal((1, 0), (bad.KeyValues.Puts, good.KeyValues.Puts));
    }

    [Fact]
    public async Task A_write_whose_connection_breaks_has_an_unknown_outcome_and_is_not_retried()
    {
        await using var bad = await FakeServer.Start();
        await using var good = await FakeServer.Start();
        bad.KeyValues.OnPut = (_, context) =>
        {
            context.GetHttpContext().Abort();
            return Task.FromResult(new Etcd.PutResponse());
        };
        await using var client = new CoordinationClient(bad.Url, good.Url);

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));

        Assert.Equal((1, 0), (bad.KeyValues.Puts, good.KeyValues.Puts));
    }

    [Fact]
    public async Task A_write_without_a_response_in_time_has_an_unknown_outcome()
    {
        await using var silent = await FakeServer.Start();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        silent.KeyValues.OnPut = (_, context) => Silence<Etcd.PutResponse>(asked, context);
        var (client, time) = Connect(silent.Url);
        await using var _ = client;

        var writing = client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        await asked.Task.WaitAsync(Cancelled);
        time.Advance(TimeSpan.FromSeconds(10));

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => writing);
    }

    [Fact]
    public async Task A_write_that_no_server_accepted_in_time_was_not_applied()
    {
        var (client, time) = Connect(UnusedUrl(), UnusedUrl());
        await using var _ = client;

        var writing = client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        for (var passed = TimeSpan.Zero; passed < TimeSpan.FromSeconds(10);)
        {
            // The clock advances only while no request is running. With the offset, no pause ends at the moment of the timeout.
            var delay = await time.NextTimer(IsRetryDelay) + TimeSpan.FromMicroseconds(1);
            time.Advance(delay);
            passed += delay;
        }

        await Assert.ThrowsAsync<UnavailableException>(() => writing);
    }

    [Fact]
    public async Task A_write_whose_timeout_passes_between_two_attempts_was_not_applied()
    {
        var options = FakeServer.Options(UnusedUrl(), UnusedUrl());
        options.TimeProvider = new PausedTime(options.RequestTimeout);
        await using var client = new CoordinationClient(options);

        await Assert.ThrowsAsync<UnavailableException>(() => client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_fail_without_waiting_when_no_server_has_responded_for_the_request_timeout(bool isSilent)
    {
        await using var server = await FakeServer.Start();
        var working = server.KeyValues.OnRange;
        using var asked = new SemaphoreSlim(0);
        server.KeyValues.OnRange = (_, context) =>
        {
            asked.Release();
            return isSilent
                ? Silence<Etcd.RangeResponse>(new TaskCompletionSource(), context)
                : throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"));
        };
        var (client, time) = Connect(server.Url);
        await using var _ = client;
        for (var call = 0; call < 2; call++)
        {
            var reading = client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
            await asked.WaitAsync(Cancelled);
            time.Advance(TimeSpan.FromSeconds(10));
            await Assert.ThrowsAsync<UnavailableException>(() => reading);
        }

        // The clock stands still, so that a retry would never happen.
        var failure = await Assert.ThrowsAsync<UnavailableException>(() => client.KeyValues.GetAsync("k", cancellationToken: Cancelled));
        Assert.StartsWith($"No server could serve in time: {server.Url}", failure.Message, StringComparison.Ordinal);

        server.KeyValues.OnRange = working;
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(1, (await client.KeyValues.GetAsync("k", cancellationToken: Cancelled)).Revision);
    }

    [Fact]
    public async Task A_cancelled_call_does_not_count_as_a_failure_of_the_endpoint()
    {
        await using var server = await FakeServer.Start();
        await using var other = await FakeServer.Start();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server.KeyValues.OnPut = (_, context) => Silence<Etcd.PutResponse>(asked, context);
        await using var client = new CoordinationClient(server.Url, other.Url);
        using var giveUp = new CancellationTokenSource();

        var writing = client.KeyValues.PutAsync("k", "v", cancellationToken: giveUp.Token);
        await asked.Task.WaitAsync(Cancelled);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);

        await client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        Assert.Equal(1, server.KeyValues.Ranges);
    }

    [Fact]
    public async Task Calls_require_a_leader_except_for_stale_reads()
    {
        await using var server = await FakeServer.Start();
        List<string?> headers = [];
        server.KeyValues.OnRange = (_, context) =>
        {
            headers.Add(context.RequestHeaders.GetValue("hasleader"));
            return Task.FromResult(new Etcd.RangeResponse { Header = new Etcd.ResponseHeader() });
        };
        await using var client = new CoordinationClient(server.Url);

        await client.KeyValues.GetAsync("k", cancellationToken: Cancelled);
        await client.KeyValues.GetAsync("k", new ReadOptions { AllowStale = true }, Cancelled);

        Assert.Equal(["true", null], headers);
    }

    /// <summary>Returns an address without a server.</summary>
    private static string UnusedUrl() => $"http://{LoopbackPorts.Find().ClientUrl.Authority}";

    private static (CoordinationClient Client, WatchedTime Time) Connect(params string[] urls)
    {
        var time = new WatchedTime();
        var options = FakeServer.Options(urls);
        options.TimeProvider = time;
        return (new CoordinationClient(options), time);
    }

    private static bool IsRetryDelay(TimeSpan due) => due < TimeSpan.FromSeconds(2);

    private static async Task<T> Silence<T>(TaskCompletionSource asked, ServerCallContext context)
    {
        asked.TrySetResult();
        await new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
        throw new InvalidOperationException("Nobody ends the wait but the client.");
    }

    /// <summary>The clock of a process that is paused just when it has created the timer for a retry.</summary>
    private sealed class PausedTime(TimeSpan pause) : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime > TimeSpan.Zero && IsRetryDelay(dueTime))
            {
                Advance(pause);
            }

            return timer;
        }
    }
}
