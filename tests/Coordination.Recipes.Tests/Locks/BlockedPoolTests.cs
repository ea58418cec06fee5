using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

[CollectionDefinition(nameof(BlockedPoolTests), DisableParallelization = true)]
[Collection(nameof(BlockedPoolTests))]
[Trait("Tier", "System")]
public sealed class BlockedPoolTests(SingleServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lease_is_renewed_behind_400_blocked_work_items()
    {
        var clock = new ClientClock();
        await using var client = servers[ServerKind.Coordinator].ConnectWith(new CoordinationClientOptions { TimeProvider = clock });
        await using var session = await client.Leases.OpenSessionAsync(ClientClock.TimeToLive, Cancelled);

        Assert.True(await BlockedPool.RunAsync(blockers: 400, () => BlockedPool.Succeeds(Task.Run(async () =>
        {
            await clock.RenewLeases(client);
            await Eventually.Holds(() => session.Remaining > ClientClock.TimeToLive / 2);
        }))));
    }

    [Fact]
    public async Task Synchronous_callers_on_the_pool_get_their_locks()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var mutex = new DistributedMutex(client.Root, "lock");

        var tokens = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => Task.Run(() =>
        {
            var handle = Blocking.Wait(() => mutex.AcquireAsync(Cancelled));
            Blocking.Wait(() => handle.DisposeAsync().AsTask());
            return handle.FencingToken;
        })));

        Assert.Distinct(tokens);
    }

    [Theory, EveryServer]
    public async Task A_user_with_TLS_keeps_a_lock_without_the_pool_and_learns_of_its_removal(ServerKind kind)
    {
        using var authority = new TestCertificateAuthority();
        await using var server = await ServerCluster.Start(kind, size: 1, Cancelled, authority);
        await using var client = await server.ConnectUser("a/", authority);
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(16) };
        await using var nested = await new DistributedMutex(client.Root, "lock/nested", options).AcquireAsync(Cancelled);
        await using var handle = await new DistributedMutex(client.Root, "lock", options).AcquireAsync(Cancelled);
        var user = new CoordinationClientOptions { UserName = ClusterUsers.Name, Password = ClusterUsers.Password, Tls = server.ClientTls };
        var gateway = new BlockingGateway(user, new Authenticator(user, new Telemetry(user)));
        var deletion = $$"""{"key":"{{Convert.ToBase64String(client.Root.Prefix.Append(handle.Key).Bytes.Span)}}"}""";

        // More than the watchdog adds threads for.
        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () =>
        {
            Assert.False(handle.LostToken.WaitHandle.WaitOne(options.TimeToLive), "The lease was not renewed.");
            Post(gateway, client.Endpoints[0], "kv/deleterange", deletion);
            return handle.LostToken.WaitHandle.WaitOne(BlockedPool.Patience);
        }));
    }

    /// <summary>An older key that gets a lease is ahead of the holder, like one that a restore has brought back.</summary>
    [Theory, EveryServer]
    public async Task A_holder_that_is_no_longer_first_is_notified_without_the_pool(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromHours(1), Cancelled);
        await client.KeyValues.PutAsync("lock/earlier", "", cancellationToken: Cancelled);
        await using var handle = await new DistributedMutex(client.Root, "lock", new() { TimeToLive = session.TimeToLive })
            .AcquireAsync(Cancelled);
        await client.KeyValues.PutAsync("lock/earlier", "", new PutOptions { Lease = session.Id }, Cancelled);

        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () => handle.LostToken.WaitHandle.WaitOne(BlockedPool.Patience)));
    }

    [Fact]
    public async Task A_holder_whose_password_was_changed_is_notified_without_the_pool()
    {
        using var authority = new TestCertificateAuthority();
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await server.ConnectUser("a/", authority);
        await using var handle = await new DistributedMutex(client.Root, "lock", new() { TimeToLive = TimeSpan.FromHours(1) })
            .AcquireAsync(Cancelled);
        var root = new CoordinationClientOptions { UserName = "root", Password = ClusterUsers.Password, Tls = server.ClientTls };
        var gateway = new BlockingGateway(root, new Authenticator(root, new Telemetry(root)));

        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () =>
        {
            Post(gateway, client.Endpoints[0], "auth/user/changepw", $$"""{"name":"{{ClusterUsers.Name}}","password":"another"}""");
            return handle.LostToken.WaitHandle.WaitOne(BlockedPool.Patience);
        }));
    }

    [Fact]
    public async Task Holders_are_notified_without_the_pool_even_if_their_callbacks_block_or_throw()
    {
        // A client with its own calls has no standby that renews its leases.
        using var road = new Road();
        await using var client = servers[ServerKind.Coordinator].ConnectWith(new() { Namespace = "blocked/", CallInvokers = road.Open });
        var timeToLive = TimeSpan.FromSeconds(4);
        await using var handle = await new DistributedMutex(client.Root, "lock", new() { TimeToLive = timeToLive }).AcquireAsync(Cancelled);
        await using var leadership = await new Election(client.Root, "election", new() { TimeToLive = timeToLive })
            .CampaignAsync("a", Cancelled);
        using var notified = new CountdownEvent(2);

        // More than the watchdog adds threads for, so no renewal and no timer runs.
        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () =>
        {
            using var first = handle.LostToken.Register(OnLoss);
            using var second = leadership.LostToken.Register(OnLoss);
            return notified.Wait(BlockedPool.Patience);
        }));

        void OnLoss()
        {
            notified.Signal();
            notified.Wait(BlockedPool.Patience);
            throw new InvalidOperationException("The callback fails.");
        }
    }

    /// <summary>Repeats an idempotent request. The gateway's timeout is a second, which a busy machine can exceed.</summary>
    private static void Post(BlockingGateway gateway, Uri server, string path, string json)
    {
        for (var attempt = 1; Record.Exception(() => gateway.Post(server, path, json)) is { } failure; attempt++)
        {
            Assert.True(failure is IOException && attempt < BlockedPool.Patience.TotalSeconds, $"{failure}");
        }
    }
}
