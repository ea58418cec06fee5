using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests;

/// <summary>Keys are released although the first request fails or the session is lost. No lease expires within these tests.</summary>
public sealed class ReleaseTests(SharedServers servers)
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromHours(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer]
    public async Task Releases_that_fail_are_repeated_in_the_background(ServerKind kind)
    {
        using var road = new Road();
        var clock = new ClientClock();
        await using var observer = servers.Connect(kind);
        await using var client = servers[kind].ConnectWith(
            new CoordinationClientOptions { Namespace = observer.Root.Prefix, CallInvokers = road.Open, TimeProvider = clock });
        var held = await HoldAll(client);
        var withDelay = new LockOptions { TimeToLive = TimeToLive, LockDelay = TimeSpan.FromMinutes(1), TimeProvider = clock };
        held.Add(await new DistributedMutex(client.Root, "held/delayed", withDelay).AcquireAsync(Cancelled));
        held.Add(await new MemberGroup(client.Root, "held/group").JoinAsync("a", "", TimeToLive, Cancelled));
        held.Add(await new ServiceRegistry(client.InNamespace("held/")).RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "a" },
            new RegistrationOptions { TimeToLive = TimeToLive },
            Cancelled));

        clock.ShortenTimeouts();
        road.Cut();
        await Task.WhenAll(held.Select(static each => each.DisposeAsync().AsTask())).WaitAsync(Patience, Cancelled);

        // The outage outlasts the timeout of a call.
        await Assert.ThrowsAsync<UnavailableException>(() => client.KeyValues.GetAsync("key", cancellationToken: Cancelled));
        road.Mend();

        await LineOf.AwaitLength(observer.Root, "held/", 0).WaitAsync(Patience, Cancelled);
    }

    [Theory, EveryServer]
    public async Task Lost_holders_keep_their_keys_only_until_they_are_disposed(ServerKind kind)
    {
        var time = new FakeTimeProvider();
        await using var observer = servers.Connect(kind);
        await using var client = servers[kind].ConnectWith(
            new CoordinationClientOptions { Namespace = observer.Root.Prefix, TimeProvider = time });
        var held = await HoldAll(client);
        await using var session = await client.Leases.OpenSessionAsync(TimeToLive, Cancelled);
        var inSession = await new DistributedMutex(client.Root, "held/in-session").AcquireInSessionAsync(session, Cancelled);
        held.Add(inSession);

        time.Advance(TimeSpan.FromDays(1));
        Assert.True(inSession.IsLost);
        Assert.Null(await new DistributedMutex(observer.Root, "held/lock").TryAcquireAsync(cancellationToken: Cancelled));
        await Task.WhenAll(held.Select(static each => each.DisposeAsync().AsTask()));

        await LineOf.AwaitLength(observer.Root, "held/", 0).WaitAsync(Patience, Cancelled);
    }

    [Theory, EveryServer]
    public async Task A_kept_key_moves_to_a_new_lease_before_the_lost_one_is_revoked(ServerKind kind)
    {
        var time = new FakeTimeProvider();
        await using var observer = servers.Connect(kind);
        await using var client = servers[kind].ConnectWith(
            new CoordinationClientOptions { Namespace = observer.Root.Prefix, TimeProvider = time });
        await using var member = await new MemberGroup(client.Root, "group").JoinAsync("a", "", TimeToLive, Cancelled);
        var before = (await observer.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue!;
        await observer.KeyValues.PutAsync("old-lease/key", "", new PutOptions { Lease = before.Lease }, Cancelled);

        time.Advance(TimeSpan.FromDays(1));

        await LineOf.AwaitLength(observer.Root, "old-lease/", 0).WaitAsync(Patience, Cancelled);
        var after = (await observer.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue;
        Assert.Equal(before.CreateRevision, after?.CreateRevision);
    }

    [Fact, Trait("Tier", "System")]
    [Trait("Tier", "System")]
    public async Task A_pause_of_all_members_ends_no_lease_and_no_membership()
    {
        var timeToLive = TimeSpan.FromSeconds(9);
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, 3, Cancelled);
        await using var client = cluster.Connect();
        await using var member = await new MemberGroup(client.Root, "group").JoinAsync("a", "", timeToLive, Cancelled);
        var before = (await client.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue!;
        await client.KeyValues.PutAsync("old-lease/key", "", new PutOptions { Lease = before.Lease }, Cancelled);
        var lease = await client.Leases.GrantAsync(timeToLive, cancellationToken: Cancelled);

        // The pause lasts until a longer session is lost.
        await using var longer = await client.Leases.OpenSessionAsync(timeToLive + TimeSpan.FromSeconds(2), Cancelled);
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = longer.LostToken.Register(lost.SetResult);
        SendAll(Signal.Stop);
        await lost.Task.WaitAsync(Cancelled);
        SendAll(Signal.Continue);

        await using var observer = cluster.Connect();
        Assert.Equal(timeToLive, await observer.Leases.RenewAsync(lease.Id, Cancelled));
        await LineOf.AwaitLength(observer.Root, "old-lease/", 0).WaitAsync(Patience, Cancelled);
        var after = (await observer.KeyValues.GetAsync("group/a", cancellationToken: Cancelled)).KeyValue;
        Assert.Equal(before.CreateRevision, after?.CreateRevision);

        void SendAll(int signal) => Enumerable.Range(0, cluster.Size).ToList().ForEach(each => cluster.Send(each, signal));
    }

    private static async Task<List<IAsyncDisposable>> HoldAll(CoordinationClient client)
    {
        var options = new LockOptions { TimeToLive = TimeToLive };
        return
        [
            await new DistributedMutex(client.Root, "held/lock", options).AcquireAsync(Cancelled),
            await new DistributedSemaphore(client.Root, "held/permits", 2, options).AcquireAsync(Cancelled),
            await new DistributedReaderWriterLock(client.Root, "held/shared", options).AcquireWriteAsync(Cancelled),
            await new Election(client.Root, "held/election", new ElectionOptions { TimeToLive = TimeToLive }).CampaignAsync("a", Cancelled),
        ];
    }
}
