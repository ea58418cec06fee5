using System.Diagnostics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks;

[CollectionDefinition(nameof(BlockedPoolTests), DisableParallelization = true)]
[Collection(nameof(BlockedPoolTests))]
[Trait("Tier", "System")]
public sealed class BlockedPoolTests(SingleServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lease_is_renewed_behind_400_blocked_work_items_without_a_change_of_the_pool()
    {
        var clock = new ClientClock();
        await using var client = servers[ServerKind.Coordinator].ConnectWith(new CoordinationClientOptions { TimeProvider = clock });
        await using var session = await client.Leases.OpenSessionAsync(ClientClock.TimeToLive, Cancelled);
        ThreadPool.GetMinThreads(out var before, out _);

        var after = await BlockedPool.RunAsync(blockers: 400, () =>
        {
            clock.SkipToRenewal();
            Assert.True(SpinWait.SpinUntil(() => session.Remaining > ClientClock.TimeToLive / 2, BlockedPool.Patience));
            ThreadPool.GetMinThreads(out var threads, out _);
            return threads;
        });

        Assert.InRange(after, 0, before);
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

    [Theory, InlineData("kv/deleterange"), InlineData("auth/user/changepw")]
    public async Task A_user_with_TLS_keeps_a_lock_without_the_pool_and_learns_of_its_end(string path)
    {
        using var authority = new TestCertificateAuthority();
        var curl = await DebianPackage.Require("curl", "curl", Cancelled);
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await server.ConnectUser("a/", authority);
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(8) };
        await using var handle = await new DistributedMutex(client.Root, "lock", options).AcquireAsync(Cancelled);
        var request = path == "kv/deleterange"
            ? $$"""{"key":"{{Convert.ToBase64String(client.Root.Prefix.Append(handle.Key).Bytes.Span)}}"}"""
            : $$"""{"name":"{{ClusterUsers.Name}}","password":"another"}""";

        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () =>
        {
            Assert.False(handle.LostToken.WaitHandle.WaitOne(options.TimeToLive), "The lease was not renewed.");
            string[] root = ["--cacert", authority.CertificateFile, "--user", $"root:{ClusterUsers.Password}"];
            using var post = Process.Start(curl, [.. root, "-sSf", "-o", "/dev/null", "-d", request, $"{server.Url}/v3/{path}"]);
            using var notified = new ManualResetEventSlim();
            using var callback = handle.LostToken.Register(notified.Set);
            return notified.Wait(BlockedPool.Patience);
        }));
    }

    [Fact]
    public async Task A_delivery_whose_claim_is_removed_is_notified_without_the_pool()
    {
        var curl = await DebianPackage.Require("curl", "curl", Cancelled);
        await using var client = servers.Connect(ServerKind.Coordinator);
        var queue = new DistributedQueue(client.Root, "queue", new QueueOptions { ConsumerTimeToLive = TimeSpan.FromHours(1) });
        await queue.EnqueueAsync("a", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await using var delivery = await consumer.ReceiveAsync(Cancelled);
        var claims = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("queue/claims/"), cancellationToken: Cancelled);
        var key = Convert.ToBase64String(client.Root.Prefix.Append(Assert.Single(claims.KeyValues).Key).Bytes.Span);
        var url = new Uri(client.Endpoints[0], "v3/kv/deleterange");

        Assert.True(await BlockedPool.RunAsync(blockers: 2000, () =>
        {
            using var post = Process.Start(curl, ["-sSf", "-o", "/dev/null", "-d", $$"""{"key":"{{key}}"}""", $"{url}"]);
            return delivery.LostToken.WaitHandle.WaitOne(BlockedPool.Patience);
        }));
    }

    [Fact]
    public async Task Holders_are_notified_without_the_pool_even_if_their_callbacks_block_or_throw()
    {
        // A client with its own calls needs the pool to renew its leases.
        using var road = new Road();
        await using var client = servers[ServerKind.Coordinator].ConnectWith(new() { Namespace = "blocked/", CallInvokers = road.Open });
        var timeToLive = TimeSpan.FromSeconds(4);
        await using var handle = await new DistributedMutex(client.Root, "lock", new() { TimeToLive = timeToLive }).AcquireAsync(Cancelled);
        await using var leadership = await new Election(client.Root, "election", new() { TimeToLive = timeToLive })
            .CampaignAsync("a", Cancelled);
        using var notified = new CountdownEvent(2);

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
}
