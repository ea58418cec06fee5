using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>A try returns null only if another process holds the lock, never because of an outage.</summary>
public sealed class LockOutageTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public async Task A_limited_wait_throws_when_no_server_responds(int milliseconds)
    {
        await using var client = Connect("http://127.0.0.1:1", new Road());
        var wait = TimeSpan.FromMilliseconds(milliseconds);
        var shared = new DistributedReaderWriterLock(client.Root, "shared");

        Func<Task>[] attempts =
        [
            () => new DistributedMutex(client.Root, "lock").TryAcquireAsync(wait, Cancelled),
            () => new DistributedSemaphore(client.Root, "permits", 3).TryAcquireAsync(wait, Cancelled),
            () => shared.TryAcquireReadAsync(wait, Cancelled),
            () => shared.TryAcquireWriteAsync(wait, Cancelled),
        ];

        await Task.WhenAll(attempts.Select(attempt => Assert.ThrowsAsync<UnavailableException>(attempt)));
    }

    [Theory, EveryServer]
    public async Task An_outage_during_the_wait_throws(ServerKind kind)
    {
        using var road = new Road();
        var clock = new ClientClock();
        await using var client = servers[kind].ConnectWith(
            new CoordinationClientOptions { CallInvokers = road.Open, TimeProvider = clock }, 0);
        await using var other = servers[kind].Connect();
        var name = $"outage-{kind}";
        await using var held = await new DistributedMutex(other.Root, name).AcquireAsync(Cancelled);
        var time = new WatchedTime();
        var waiting = new DistributedMutex(client.Root, name, new LockOptions { TimeProvider = time })
            .TryAcquireAsync(TimeSpan.FromHours(1), Cancelled);
        await road.Watching.WaitAsync(Cancelled);

        clock.ShortenTimeouts();
        road.Cut();
        await time.PassNextTimer();

        await Assert.ThrowsAsync<UnavailableException>(() => waiting);
    }

    private static CoordinationClient Connect(string server, Road road) => new(new CoordinationClientOptions
    {
        Endpoints = { new Uri(server) },
        CallInvokers = road.Open,
        RequestTimeout = TimeSpan.FromMilliseconds(500),
        AttemptTimeout = TimeSpan.FromMilliseconds(500),
    });
}
