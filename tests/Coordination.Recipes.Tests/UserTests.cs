using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests;

/// <summary>Tests recipes of a user who can only use the keys of one prefix, over TLS.</summary>
[Trait("Tier", "System")]
public sealed class UserTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lock_without_a_delay_needs_no_permission_outside_of_the_queue()
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await cluster.ConnectUser("locks/a/", authority, hasNamespace: false);
        var lease = await client.Leases.GrantAsync(TimeSpan.FromMinutes(1), cancellationToken: Cancelled);

        var held = await new DistributedMutex(client.Root, "locks/a").AcquireForLeaseAsync(lease.Id, Cancelled);

        Assert.Equal($"locks/a/{lease.Id}", held.Key);
        Assert.Null(await new DistributedMutex(client.Root, "locks/a").TryAcquireAsync(cancellationToken: Cancelled));
        var waiting = new DistributedMutex(client.Root, "locks/a").AcquireAsync(Cancelled);
        await client.Leases.RevokeAsync(lease.Id, Cancelled);
        await using var next = await waiting;
        var delayed = new DistributedMutex(client.Root, "locks/a", new LockOptions { LockDelay = TimeSpan.FromSeconds(5) });
        await Assert.ThrowsAsync<RequestRefusedException>(() => delayed.AcquireAsync(Cancelled));
    }

    [Fact]
    public async Task A_holder_that_may_no_longer_read_its_key_is_told_of_its_removal()
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await cluster.ConnectUser("locks/a/", authority, hasNamespace: false);
        var options = new LockOptions { TimeToLive = TimeSpan.FromHours(1) };
        await using var held = await new DistributedMutex(client.Root, "locks/a", options).AcquireAsync(Cancelled);

        await cluster.RevokeRole(authority);

        // The server checks a watch's permission when it has an event.
        await using var root = cluster.ConnectRoot();
        await root.KeyValues.DeleteAsync(held.Key, cancellationToken: Cancelled);
        await Eventually.Holds(() => held.LostToken.IsCancellationRequested);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_holder_that_can_no_longer_sign_in_is_lost_when_its_key_is_deleted(bool isDeleted)
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await cluster.ConnectUser("locks/a/", authority, hasNamespace: false);
        var options = new LockOptions { TimeToLive = TimeSpan.FromHours(1) };
        await using var held = await new DistributedMutex(client.Root, "locks/a", options).AcquireAsync(Cancelled);

        await cluster.LockOutUser(authority, isDeleted);
        await using var root = cluster.ConnectRoot();
        await root.KeyValues.DeleteAsync(held.Key, cancellationToken: Cancelled);

        await Eventually.Holds(() => held.LostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Leases_that_the_user_may_not_renew_do_not_affect_the_others()
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        var clock = new ClientClock();
        await using var client = await cluster.ConnectUser("b/", authority, hasNamespace: false, clock);
        await using var root = cluster.ConnectRoot();
        List<LeaseSession> denied = [], allowed = [];
        for (var number = 0; number < 40; number++)
        {
            var (sessions, prefix) = number % 2 == 0 ? (denied, "a/") : (allowed, "b/");
            sessions.Add(await client.Leases.OpenSessionAsync(ClientClock.TimeToLive, Cancelled));
            await root.KeyValues.PutAsync($"{prefix}{number}", "", new PutOptions { Lease = sessions[^1].Id }, Cancelled);
        }

        clock.SkipToRenewal();

        await Eventually.Holds(() => allowed.TrueForAll(IsRenewed));
        Assert.DoesNotContain(denied, IsRenewed);
        await root.KeyValues.DeleteRangeAsync(KeyRange.Prefix("a/"), cancellationToken: Cancelled);
        await Eventually.Holds(() => denied.TrueForAll(IsRenewed));

        static bool IsRenewed(LeaseSession session) => session.Remaining > ClientClock.TimeToLive / 2;
    }

    [Theory, EveryServer]
    public async Task Recipes_need_no_permission_outside_of_their_namespace(ServerKind kind)
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(kind, size: 1, Cancelled, authority);
        await using var client = await cluster.ConnectUser("mine/", authority);

        var mutex = new DistributedMutex(client.Root, "lock");
        await using var held = await mutex.AcquireAsync(Cancelled);
        Assert.Null(await mutex.TryAcquireAsync(cancellationToken: Cancelled));
        await using var leadership = await new Election(client.Root, "election").CampaignAsync("a", Cancelled);
        var registry = new ServiceRegistry(client.Root);
        await using var registration = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "a" }, cancellationToken: Cancelled);
        using var queue = new DistributedQueue(client.Root, "queue");
        await queue.EnqueueAsync("message", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await using var delivery = await consumer.ReceiveAsync(Cancelled);
        Assert.Equal("message", delivery.Body.ToString());
        await delivery.AcknowledgeAsync(Cancelled);
        await using var feed = registry.WatchChangesAsync("orders", cancellationToken: Cancelled).GetAsyncEnumerator(Cancelled);
        Assert.True(await feed.MoveNextAsync());
        var document = new ConfigurationDocument(client.Root, "config");
        await document.PublishAsync("content", cancellationToken: Cancelled);
    }
}
