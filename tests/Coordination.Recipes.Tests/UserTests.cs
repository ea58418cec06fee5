using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests;

/// <summary>Tests recipes of a user who can only use the keys of one prefix, over TLS.</summary>
public sealed class UserTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_lock_service_needs_no_permission_outside_of_the_queue()
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority);
        await using var client = await cluster.ConnectUser("locks/a/", authority, hasNamespace: false);
        var lease = await client.Leases.GrantAsync(TimeSpan.FromMinutes(1), cancellationToken: Cancelled);

        var held = await new DistributedMutex(client.Root, "locks/a").AcquireForLeaseAsync(lease.Id, Cancelled);

        Assert.Equal($"locks/a/{lease.Id}", held.Key);
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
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
