using System.Collections.Concurrent;
using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Server.Tests.Load;

/// <summary>One member with a limit for its memory, and many clients with TLS.</summary>
[Trait("Tier", "System")]
public sealed class OrdinaryLoadTests
{
    private const int InstancesPerProxy = 100;

    private static readonly TimeSpan TimeToLive = TimeSpan.FromMinutes(2);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task The_smallest_member_refuses_nothing_with_500_instances() => RunAsync(256 << 20, instances: 500, runner: []);

    /// <summary>Earlier sizes for 1,000 and 10,000 instances, which assumed that a member has half of the clients.</summary>
    [Theory, Trait("Tier", "Long")]
    [InlineData(319_000_000, 500)]
    [InlineData(599_000_000, 5_000)]
    public async Task A_member_in_a_container_refuses_nothing(long bytes, int instances)
    {
        using var group = new MemoryGroup(bytes);
        await RunAsync(bytes, instances, group.Runner);
    }

    private static async Task RunAsync(long bytes, int instances, string[] runner)
    {
        await using var member = await LimitedMember.StartAsync(bytes, isSecured: true, runner);
        ConcurrentBag<CoordinationClient> clients = [];
        var together = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = Token };
        try
        {
            var options = new LockOptions { TimeToLive = TimeToLive };
            var held = await Connect().Locks.AcquireAsync("early", options, Token);
            var waiting = Connect().Locks.AcquireAsync("early", options, Token);
            await Parallel.ForAsync(0, instances, together, async (number, token) => await Connect().Services.RegisterAsync(
                new ServiceInstance { Service = $"service-{number / 10}", Address = "127.0.0.1", Port = 10_000 + number },
                new RegistrationOptions { TimeToLive = TimeToLive }, token));

            await Task.WhenAll(Enumerable.Range(0, instances / InstancesPerProxy).Select(_ => FollowAsync(Connect(), instances)));
            await UseEtcdAsync(member);
            Assert.False(held.IsLost || waiting.IsCompleted);
            await held.DisposeAsync();
            Assert.False((await waiting).IsLost);
            await member.AssertHasRoomAsync();
        }
        finally
        {
            await Parallel.ForEachAsync(clients, together, static (client, _) => client.DisposeAsync());
        }

        CoordinationClient Connect()
        {
            var client = member.Connect();
            clients.Add(client);
            return client;
        }
    }

    /// <summary>Reads the registry and receives a change, as a proxy does. The watch stays open.</summary>
    private static async Task FollowAsync(CoordinationClient client, int instances)
    {
        var feed = PrefixFeed.FollowAsync(client.Root, ServiceRegistry.PrefixDefault, Token).GetAsyncEnumerator(Token);
        Assert.True(await feed.MoveNextAsync());
        Assert.InRange(feed.Current.Keys.Count, instances, int.MaxValue);
        await client.KeyValues.PutAsync($"services/late/{Guid.NewGuid()}", """{"address":"127.0.0.1"}""", cancellationToken: Token);
        Assert.True(await feed.MoveNextAsync());
    }

    /// <summary>Takes a lock and a snapshot, without retries.</summary>
    private static async Task UseEtcdAsync(LimitedMember member)
    {
        using var channel = member.Cluster.Ports[0].OpenChannel(member.Cluster.ClientTls);
        var lease = await new Lease.LeaseClient(channel).LeaseGrantAsync(new() { TTL = 60 }, cancellationToken: Token);
        await new Protocol.Etcd.Locks.Lock.LockClient(channel).LockAsync(
            new() { Name = new Key("late").ToByteString(), Lease = lease.ID }, cancellationToken: Token);
        using var snapshot = new Maintenance.MaintenanceClient(channel).Snapshot(new(), cancellationToken: Token);
        Assert.NotEmpty(await snapshot.ResponseStream.ReadAllAsync(Token).ToListAsync(Token));
    }
}
