using Coordination.Protocol.Etcd;
using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Sessions;

/// <summary>Clients that know one address, behind which a follower freezes.</summary>
[Trait("Tier", "System")]
public sealed class BalancedSessionTests
{
    private const int Names = 6;

    private static readonly LockOptions Options = new() { TimeToLive = TimeSpan.FromSeconds(9) };

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public Task Holders_keep_their_locks_and_learn_of_removals_and_waiters_get_their_turns() => FreezeFollower(BalancerMode.Http);

    [Theory, InlineData(BalancerMode.Tcp), InlineData(BalancerMode.Http2Only)]
    public Task Other_kinds_of_balancer_work_in_the_same_way(BalancerMode mode) => FreezeFollower(mode);

    /// <summary>New leases and delay markers are unary calls, whose connection can lead to another member than the session.</summary>
    [Theory, InlineData(BalancerMode.Tcp), InlineData(BalancerMode.Http)]
    public async Task Locks_that_need_unary_calls_wait_neither_for_a_ping_nor_for_the_request_timeout(BalancerMode mode)
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 3);
        await cluster.StartAll(Cancelled);
        await using var balancer = await Balancer.Start(cluster, mode);
        var follower = await FindFollower(cluster);
        var clients = Enumerable.Range(0, Names).Select(_ => new CoordinationClient(CreatePatientOptions(balancer.Url))).ToList();
        try
        {
            // One after the other, so that the balancer spreads these connections evenly.
            foreach (var client in clients)
            {
                await client.KeyValues.GetAsync("any", cancellationToken: Cancelled);
            }

            await Task.WhenAll(clients.Select((client, name) => LockOnce(client, name, seconds: 60)));
            cluster.Send(follower, Signal.Stop);

            // Another time to live needs a new lease.
            await Task.WhenAll(clients.Select((client, name) => LockOnce(client, name, seconds: 61))).WaitAsync(Patience / 2, Cancelled);
        }
        finally
        {
            cluster.Send(follower, Signal.Continue);
            await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        }

        static async Task LockOnce(CoordinationClient client, int name, int seconds)
        {
            var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(seconds), LockDelay = Patience };
            await using var held = await client.Locks.AcquireAsync($"{name}", options, Cancelled);
            Assert.False(held.IsLost);
        }
    }

    private static CoordinationClientOptions CreatePatientOptions(string endpoint) => new()
    {
        TextEndpoints = { endpoint },
        AttemptTimeout = TimeSpan.FromSeconds(1),
        RequestTimeout = Patience,
        KeepAlivePingDelay = Patience,
    };

    /// <summary>Each client has its own session, and there are enough of them that some use each member.</summary>
    private static async Task FreezeFollower(BalancerMode mode)
    {
        using var authority = new TestCertificateAuthority();
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 3) { FlagsOf = static _ => ["--auth-token-ttl=2"] };
        await cluster.StartAll(Cancelled);
        await using var balancer = await Balancer.Start(cluster, mode);
        var follower = await FindFollower(cluster);
        await (await cluster.ConnectUser("a/", authority)).DisposeAsync();
        await using var admin = cluster.ConnectWith(CreateOptions(), (follower + 1) % 3);
        var clients = Enumerable.Range(0, 2 * Names).Select(_ => new CoordinationClient(CreateOptions(balancer.Url))).ToList();
        try
        {
            var held = await Task.WhenAll(clients.Take(Names).Select(Acquire));
            var holders = await admin.KeyValues.GetRangeAsync(KeyRange.Prefix("locks/"), cancellationToken: Cancelled);
            var waiting = clients.Skip(Names).Select(Acquire).ToList();
            await LineOf.AwaitLength(admin.Root, "locks/", 2 * Names);
            Assert.All(clients, client => Assert.Equal(
                mode == BalancerMode.Http2Only ? CarrierKind.Call : CarrierKind.Socket, client.Connections.Session.Kind));

            // All tokens expire, and without a failover the leases at the frozen member would, too.
            await Pace.Take(TimeSpan.FromSeconds(2), Cancelled);
            cluster.Send(follower, Signal.Stop);
            await Pace.Take(Options.TimeToLive, Cancelled);
            Assert.DoesNotContain(held, static handle => handle.IsLost);
            Assert.DoesNotContain(waiting, static waiter => waiter.IsCompleted);
            await admin.KeyValues.When().Then([.. holders.KeyValues.Select(static key => Operation.Delete(key.Key))])
                .CommitAsync(Cancelled);

            await Task.WhenAll(waiting).WaitAsync(Options.TimeToLive, Cancelled);
            await Eventually.Holds(() => held.All(static handle => handle.IsLost), options: new() { Limit = Options.TimeToLive });
        }
        finally
        {
            cluster.Send(follower, Signal.Continue);
            await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        }

        static Task<ILockHandle> Acquire(CoordinationClient client, int name) => client.Locks.AcquireAsync($"{name}", Options, Cancelled);
    }

    private static CoordinationClientOptions CreateOptions(params string[] endpoints)
    {
        var options = new CoordinationClientOptions
        {
            Namespace = "a/",
            UserName = ClusterUsers.Name,
            Password = ClusterUsers.Password,
            DiscoverMembers = endpoints.Length > 0,
            RequestTimeout = TimeSpan.FromMinutes(1),
        };
        options.TextEndpoints.AddRange(endpoints);
        return options;
    }

    private static async Task<int> FindFollower(ServerCluster cluster)
    {
        using var channel = cluster.Ports[0].OpenChannel();
        var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), cancellationToken: Cancelled);
        return status.Leader == status.Header.MemberId ? 1 : 0;
    }
}
