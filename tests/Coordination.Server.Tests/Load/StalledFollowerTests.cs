using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Server.Tests.Load;

/// <summary>Waiters at a follower whose syncs strace blocks.</summary>
[Trait("Tier", "System")]
public sealed class StalledFollowerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Waiters_keep_their_places_through_a_short_stall_and_fail_in_a_lasting_one()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 3, Token);
        using var first = cluster.Ports[0].OpenChannel();
        var status = await new Maintenance.MaintenanceClient(first).StatusAsync(new(), cancellationToken: Token);
        var follower = status.Leader == status.Header.MemberId ? 1 : 0;
        using var channel = cluster.Ports[follower].OpenChannel();
        await using var other = new CoordinationClient(cluster.Urls[2]);
        await using var near = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri(cluster.Urls[follower]) },
            DiscoverMembers = false,
        });
        var locks = new Protocol.Etcd.Locks.Lock.LockClient(channel);
        var elections = new Protocol.Etcd.Elections.Election.ElectionClient(channel);
        var (name, election) = (new Key("locks/a").ToByteString(), new Key("elections/a").ToByteString());
        var held = await other.Locks.AcquireAsync("a", cancellationToken: Token);
        await elections.CampaignAsync(new() { Name = election, Lease = await GrantAsync() }, cancellationToken: Token);
        using var candidate = elections.CampaignAsync(new() { Name = election, Lease = await GrantAsync() }, cancellationToken: Token);
        using var waiter = locks.LockAsync(new() { Name = name, Lease = await GrantAsync() }, cancellationToken: Token);
        await Eventually.Returns(ReadQueuesAsync, static keys => keys.Count == 4);
        var session = near.Locks.AcquireAsync("a", new LockOptions { TimeToLive = TimeSpan.FromMinutes(1) }, Token);
        var queues = await Eventually.Returns(ReadQueuesAsync, static keys => keys.Count == 5);

        var granting = Task.CompletedTask;
        await StallAsync(async () =>
        {
            await Eventually.Holds(async () => !await IsReadyAsync());
            granting = new Lease.LeaseClient(channel).LeaseGrantAsync(new() { TTL = 60 }, cancellationToken: Token).ResponseAsync;
            await IsReadyAsync();
        });
        await granting;
        await Eventually.Holds(IsReadyAsync);

        Assert.Equal(queues, await ReadQueuesAsync());
        await held.DisposeAsync();
        await locks.UnlockAsync(new() { Key = (await waiter).Key }, cancellationToken: Token);
        await using var next = await session;
        Assert.False(candidate.ResponseAsync.IsCompleted);
        await StallAsync(async () => Assert.Equal(
            StatusCode.Unavailable,
            (await Assert.ThrowsAsync<RpcException>(() => candidate.ResponseAsync.WaitAsync(TimeSpan.FromMinutes(1), Token))).StatusCode));

        async Task<long> GrantAsync() => (await other.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id.Value;

        async Task<List<(Key, long)>> ReadQueuesAsync() =>
        [
            .. (await other.KeyValues.GetRangeAsync(KeyRange.Prefix(""), cancellationToken: Token)).KeyValues
                .Where(static key => key.Lease != LeaseId.None).Select(static key => (key.Key, key.CreateRevision)),
        ];

        async Task<bool> IsReadyAsync()
        {
            var errors = (await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), cancellationToken: Token)).Errors;
            return !errors.Any(static error => error.Contains("stalled", StringComparison.Ordinal));
        }

        Task StallAsync(Func<Task> until) => DiskPause.RunAsync(cluster[follower], seconds: 600, async () =>
        {
            await other.KeyValues.PutAsync("other", "1", cancellationToken: Token);
            await until();
        });
    }
}
