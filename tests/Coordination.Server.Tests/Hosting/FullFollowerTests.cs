using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests members that stay behind for lack of disk space, while others continue.</summary>
[Trait("Tier", "System")]
public sealed class FullFollowerTests
{
    private const int Full = 2;
    private const string LeftBehind = "coordination: the server lags behind because its disk is full; use another member";
    private const string UnhealthyCluster = "etcdserver: unhealthy cluster";

    /// <summary>This refusal changes nothing, so the repeated membership change must succeed.</summary>
    private static readonly WaitOptions Unhealthy =
        WaitOptions.Despite<RpcException>(static refusal => refusal.Status.Detail == UnhealthyCluster);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_lets_nobody_in_by_outdated_users()
    {
        await using var disks = await StartAsync(freeMegabytes: 1);
        var auth = new Auth.AuthClient(disks.Channel(0));
        await auth.UserAddAsync(new() { Name = "root", Password = "secret" }, cancellationToken: Token);
        await auth.UserGrantRoleAsync(new() { User = "root", Role = "root" }, cancellationToken: Token);
        await auth.AuthEnableAsync(new(), cancellationToken: Token);

        var maintenance = new Maintenance.MaintenanceClient(disks.Channel(Full));
        using var snapshot = maintenance.Snapshot(new(), cancellationToken: Token);
        using var watch = new Watch.WatchClient(disks.Channel(Full)).Watch(cancellationToken: Token);
        Func<Task>[] calls =
        [
            () => new Partitions.PartitionsClient(disks.Channel(Full)).CompactPartitionAsync(new(), cancellationToken: Token).ResponseAsync,
            () => maintenance.DefragmentAsync(new(), cancellationToken: Token).ResponseAsync,
            () => snapshot.ResponseStream.MoveNext(Token),
            () => watch.ResponseStream.MoveNext(Token),
            () => disks.Keys(Full).RangeAsync(new() { Key = ByteString.CopyFromUtf8("a/0"), Serializable = true }, cancellationToken: Token)
                .ResponseAsync,
        ];
        foreach (var call in calls)
        {
            Assert.Equal(LeftBehind, (await Assert.ThrowsAsync<RpcException>(call)).Status.Detail);
        }
    }

    [Fact]
    public async Task It_sends_watchers_and_lease_holders_to_other_members()
    {
        await using var disks = await StartAsync(freeMegabytes: null);
        using var watch = new Watch.WatchClient(disks.Channel(Full)).Watch([new("hasleader", "true")], cancellationToken: Token);
        await watch.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8("b/") } }, Token);
        Assert.True(await watch.ResponseStream.MoveNext(Token));

        await disks.LeaveFreeAsync(Full, megabytes: 1);

        Assert.Equal(LeftBehind, (await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(Token))).Status.Detail);
        Assert.Equal(LeftBehind, (await Assert.ThrowsAsync<RpcException>(() => disks.Client(Full).GrantAsync(ttl: 60))).Status.Detail);
        var session = new Sessions.SessionsClient(disks.Channel(Full)).OpenSessionAsync(new(), cancellationToken: Token);
        Assert.Equal(LeftBehind, (await Assert.ThrowsAsync<RpcException>(() => session.ResponseAsync)).Status.Detail);
        var signIn = new Auth.AuthClient(disks.Channel(Full)).AuthenticateAsync(new() { Name = "any" }, cancellationToken: Token);
        Assert.Equal(LeftBehind, (await Assert.ThrowsAsync<RpcException>(() => signIn.ResponseAsync)).Status.Detail);
        await disks.LeaveFreeAsync(Full, megabytes: 64);
        await Eventually.Succeeds(() => disks.Client(Full).GrantAsync(ttl: 60), SmallDisks.Unavailable, disks.Describe);
    }

    [Fact]
    public async Task It_does_not_count_for_the_majority_after_a_removal()
    {
        await using var disks = await StartAsync(freeMegabytes: 1);
        var cluster = new Protocol.Etcd.Cluster.ClusterClient(disks.Channel(0));
        var ids = await Task.WhenAll(Enumerable.Range(1, 2).Select(async member =>
            (await new Maintenance.MaintenanceClient(disks.Channel(member)).StatusAsync(new(), cancellationToken: Token)).Header.MemberId));

        // A learner is accepted once all members have been connected for long enough.
        var learner = new MemberAddRequest { IsLearner = true, PeerURLs = { "http://127.0.0.1:1" } };
        await Eventually.Succeeds(() => cluster.MemberAddAsync(learner, cancellationToken: Token).ResponseAsync, Unhealthy, disks.Describe);
        var removal = cluster.MemberRemoveAsync(new() { ID = ids[0] }, cancellationToken: Token);

        Assert.Equal(UnhealthyCluster, (await Assert.ThrowsAsync<RpcException>(() => removal.ResponseAsync)).Status.Detail);

        // The removal is also refused while a busy member responds late.
        await Eventually.Succeeds(
            () => cluster.MemberRemoveAsync(new() { ID = ids[1] }, cancellationToken: Token).ResponseAsync, Unhealthy, disks.Describe);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task It_does_not_count_for_the_majority_of_a_partition_after_a_removal()
    {
        await using var disks = await SmallDisks.StartAsync([128, 128, 128, 128]);
        await Eventually.Succeeds(() => disks.Client().PutAsync("a/0"), SmallDisks.Unavailable, disks.Describe);
        var partition = await disks.Client().CreateAsync("p/");
        var ids = await Task.WhenAll(Enumerable.Range(0, 4).Select(async member =>
            (await new Maintenance.MaintenanceClient(disks.Channel(member)).StatusAsync(new(), cancellationToken: Token)).Header.MemberId));
        int[] replicas = [.. partition.Replicas.Select(replica => Array.IndexOf(ids, replica.MemberId))];
        var (healthy, full, removed) = (replicas[0], replicas[1], replicas[2]);
        await disks.LeaveFreeAsync(full, megabytes: 1);
        await UntilRefusedAsync(disks, () => disks.Client(full).GrantAsync(ttl: 600), LeftBehind);

        var cluster = new Protocol.Etcd.Cluster.ClusterClient(disks.Channel(healthy));
        var removal = new MemberRemoveRequest { ID = ids[removed] };
        await Eventually.Succeeds(
            () => cluster.MemberRemoveAsync(removal, cancellationToken: Token).ResponseAsync, Unhealthy, disks.Describe);

        await Eventually.Succeeds(() => disks.Client(healthy).PutAsync("p/a"), SmallDisks.Unavailable, disks.Describe);
    }

    [Fact]
    public async Task A_member_that_is_down_does_not_count_as_having_space()
    {
        await using var disks = await StartAsync(freeMegabytes: 1);

        await disks.Cluster.Kill(1, Token);

        await UntilRefusedAsync(disks, () => disks.Client().PutAsync("b/0"), SmallDisks.DiskFull);
    }

    [Fact]
    public async Task It_reads_and_compacts_at_the_current_revision()
    {
        await using var disks = await StartAsync(freeMegabytes: 1);
        await disks.Client(Full).PutAsync("b/0");
        var revision = (await disks.Client().RangeAsync("b/0")).Header.Revision;

        Assert.Equal(1, await disks.CountAsync("b/", Full, isSerializable: true));
        var compacted = await new Partitions.PartitionsClient(disks.Channel(Full)).CompactPartitionAsync(new(), cancellationToken: Token);
        Assert.Equal(revision, compacted.Revision);
    }

    [Fact]
    public async Task It_forwards_requests_when_only_a_large_entry_does_not_fit()
    {
        await using var disks = await StartAsync(freeMegabytes: null, $"--max-request-bytes={4 << 20}");
        await disks.LeaveFreeAsync(Full, megabytes: 6);
        await disks.AwaitOutputAsync(Full, "the disk is full");
        await UntilItFollowsAsync(disks);

        await Eventually.Succeeds(
            () => disks.Keys().PutAsync(new() { Key = ByteString.CopyFromUtf8("b/0"), Value = SmallDisks.Noise(3 << 20) }).ResponseAsync,
            SmallDisks.Unavailable, disks.Describe);

        Assert.Equal(1, await disks.CountAsync("b/", Full));
        await disks.Client(Full).PutAsync("b/1");
    }

    [Fact]
    public async Task A_member_with_space_refuses_a_deletion_that_a_majority_cannot_apply()
    {
        // One segment of the log holds all entries, so that no cut of the log gives space back.
        await using var disks = await SmallDisks.StartAsync([250, 250, 250]);
        await disks.PutValuesAsync("v/", 1);
        for (var puts = 0; puts < 40; puts++)
        {
            Assert.True(await disks.TryPutNamesAsync("a/"));
        }

        Assert.Equal(2_000, await disks.CountAsync("a/", 1));
        Assert.Equal(2_000, await disks.CountAsync("a/", 2));
        await disks.LeaveFreeAsync(1, megabytes: 14);
        await disks.LeaveFreeAsync(2, megabytes: 14);
        await Eventually.Holds(async () => !await disks.TryPutNamesAsync("b/"), disks.Describe);

        var refusal = await Assert.ThrowsAsync<RpcException>(() => disks.Client().DeleteAsync("a/", "a0"));
        Assert.Contains("that this deletion needs for the names of its keys", refusal.Status.Detail, StringComparison.Ordinal);
        await Eventually.Succeeds(() => disks.Client().DeleteAsync("v/", "v0"), SmallDisks.Unavailable, disks.Describe);
    }

    /// <summary>Starts three members with one key. If the last one gets a full disk, waits until it sends clients away.</summary>
    private static async Task<SmallDisks> StartAsync(int? freeMegabytes, params string[] flags)
    {
        var disks = await SmallDisks.StartAsync([128, 128, 128], flags);
        try
        {
            await Eventually.Succeeds(() => disks.Client().PutAsync("a/0"), SmallDisks.Unavailable, disks.Describe);
            Assert.Equal(1, await disks.CountAsync("a/", Full));
            if (freeMegabytes is { } megabytes)
            {
                await disks.LeaveFreeAsync(Full, megabytes);
                await UntilRefusedAsync(disks, () => disks.Client(Full).GrantAsync(ttl: 600), LeftBehind);
                await UntilItFollowsAsync(disks);
            }

            return disks;
        }
        catch
        {
            await disks.DisposeAsync();
            throw;
        }
    }

    /// <summary>A full leader already refuses its own clients, but stores the entries of others until its successor leads.</summary>
    private static Task UntilItFollowsAsync(SmallDisks disks) => Eventually.Holds(
        async () => await new Maintenance.MaintenanceClient(disks.Channel(Full)).StatusAsync(new(), cancellationToken: Token)
            is { Leader: not 0 } status && status.Leader != status.Header.MemberId,
        disks.Describe);

    /// <summary>Repeats a call until it is refused for a reason. Any unrelated error fails the test.</summary>
    private static Task UntilRefusedAsync(SmallDisks disks, Func<Task> call, string reason) => Eventually.FindsNoProblem(
        async () =>
        {
            try
            {
                await call();
                return "the call still succeeds";
            }
            catch (RpcException refusal) when (refusal.Status.Detail == reason || refusal.Status.Detail == SmallDisks.DiskFull)
            {
                // A full member refuses writes itself until it knows that a majority continues without it.
                return refusal.Status.Detail == reason ? null : refusal.Message;
            }
        },
        disks.Describe, SmallDisks.Unavailable);
}
