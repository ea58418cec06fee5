using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Recipes.Tests.Locks;

public sealed class HoldLimitTests(SharedServers servers)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private LockOptions Limited => new() { MaxHoldTime = Limit, TimeProvider = _time };

    [Theory, EveryServer]
    public async Task The_limit_cancels_the_work_and_only_the_holder_releases_the_lock(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var handle = await client.Locks.AcquireAsync("report", Limited, Cancelled);
        _time.Advance(Limit - TimeSpan.FromMilliseconds(1));
        await handle.PutAsync("state", "in time", Cancelled);
        Assert.False(handle.IsLost);

        _time.Advance(TimeSpan.FromMilliseconds(1));

        Assert.True(handle.IsLost);
        await Eventually.Holds(() => handle.LostToken.IsCancellationRequested);
        var refusal = await Assert.ThrowsAsync<LockLostException>(() => handle.PutAsync("state", "late", Cancelled));
        Assert.Contains("MaxHoldTime of 00:05:00", refusal.Message, StringComparison.Ordinal);
        Assert.Null(await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled));
        await handle.DisposeAsync();
        await using var next = await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled);
        Assert.NotNull(next);
    }

    [Fact]
    public async Task The_timeline_names_the_limit()
    {
        var server = servers[ServerKind.Coordinator].Url;
        await using var client = new CoordinationClient(server);
        using var http = new HttpClient();
        var handle = await client.Locks.AcquireAsync("overdue", Limited, Cancelled);
        _time.Advance(Limit);

        await handle.DisposeAsync();

        await Eventually.Returns(
            () => http.GetStringAsync(new Uri($"{server}/v1/timeline?name=locks/overdue"), Cancelled),
            static page => page.Contains("failed: it exceeded its maximum hold time", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_wait_does_not_count()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var first = await client.Locks.AcquireAsync("report", cancellationToken: Cancelled);
        var waiting = client.Locks.AcquireAsync("report", Limited, Cancelled);
        await LineOf.AwaitLength(client.Root, "locks/report/", 2);
        _time.Advance(Limit * 2);
        await first.DisposeAsync();

        await using var second = await waiting;
        _time.Advance(Limit / 2);

        Assert.False(second.IsLost);
    }

    [Fact]
    public async Task Only_an_exceeded_limit_is_logged_and_the_session_keeps_its_other_locks()
    {
        using var log = new CategoryLog<DistributedMutex>();
        await using var client = servers[ServerKind.Coordinator].ConnectWith(
            new CoordinationClientOptions { Namespace = "hold-limit/", LoggerFactory = log });
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Cancelled);
        await (await new DistributedMutex(client.Root, "quick", Limited).AcquireInSessionAsync(session, Cancelled)).DisposeAsync();
        await using var slow = await new DistributedMutex(client.Root, "slow", Limited).AcquireInSessionAsync(session, Cancelled);
        var unlimited = Limited with { MaxHoldTime = Timeout.InfiniteTimeSpan };
        await using var endless = await new DistributedMutex(client.Root, "endless", unlimited).AcquireInSessionAsync(session, Cancelled);

        _time.Advance(Limit);

        Assert.Equal(1, log.Messages.Reader.Count);
        Assert.Contains("hold-limit/slow has been held", await log.Messages.Reader.ReadAsync(Cancelled), StringComparison.Ordinal);
        Assert.False(endless.IsLost);
    }

    [Fact]
    public async Task A_loss_still_cancels_the_token_of_a_limited_lock()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var handle = await new DistributedMutex(client.Root, "report", Limited).AcquireAsync(Cancelled);

        await client.KeyValues.DeleteAsync(handle.Key, cancellationToken: Cancelled);

        await Eventually.Holds(() => handle.LostToken.IsCancellationRequested);
    }

    [Theory, InlineData(0), InlineData(-1), InlineData(50)]
    public async Task An_invalid_limit_is_rejected(int days)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);

        var error = Assert.Throws<ArgumentOutOfRangeException>(
            () => new DistributedMutex(client.Root, "report", new LockOptions { MaxHoldTime = TimeSpan.FromDays(days) }));

        Assert.Equal(nameof(LockOptions.MaxHoldTime), error.ParamName);
    }
}
