using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Server.Tests.Hosting;

/// <summary>Tests members that lack the room to receive or to make a snapshot.</summary>
[Trait("Tier", "System")]
public sealed class SnapshotSpaceTests
{
    private const int Follower = 2;
    private const string Missing = "coordination_disk_missing_bytes{for=\"snapshot\"";
    private const string Installed = "goes on from a snapshot of the leader";

    private static readonly string[] ShortLog = ["--snapshot-count=5", "--snapshot-catchup-entries=1"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_follower_names_the_missing_space_and_catches_up_when_one_copy_fits()
    {
        await using var disks = await SmallDisks.StartAsync([200, 200, 72], ShortLog);
        await disks.PutValuesAsync("a/", 30);
        Assert.Equal(30, await disks.CountAsync("a/", Follower));
        disks.Cluster.Send(Follower, Signal.Stop);
        await disks.PutValuesAsync("a/", 40);
        await disks.PutValuesAsync("b/", 1);

        // The snapshot has 71 MB with its history.
        disks.Cluster.Send(Follower, Signal.Continue);
        await disks.AwaitOutputAsync(Follower, "cannot catch up: the disk lacks");
        await disks.AwaitMetricAsync(0, Missing);
        await disks.AwaitMetricAsync(Follower, Missing);
        await disks.AwaitMetricAsync(Follower, "coordination_disk_full 1");
        Assert.Equal(0, await disks.CountAsync("b/", Follower, isSerializable: true));
        Assert.Equal(1, await disks.CountAsync("b/", Follower));

        await disks.FreeHistoryAsync(0, 1);

        // After a pause, the follower can have installed an earlier snapshot.
        await Eventually.Holds(
            () => disks.Cluster[Follower].Output.Split("deleting these, which the other members have") is [_, .., var after]
                && after.Contains(Installed, StringComparison.Ordinal),
            disks.Describe);
        await disks.Cluster.Kill(0, Token);
        await disks.Cluster.Kill(Follower, Token);
        await disks.Cluster.Restart(Follower, Token);
        await Eventually.Succeeds(() => disks.Client(Follower).PutAsync("b/1"), SmallDisks.Unavailable, disks.Describe);
        Assert.Equal(40, await disks.CountAsync("a/", Follower, isSerializable: true));
    }

    [Fact]
    public async Task A_snapshot_whose_partitions_do_not_fit_twice_is_refused_before_the_disk_is_full()
    {
        await using var disks = await SmallDisks.StartAsync([300]);
        await disks.Client().CreateAsync("a/");
        await disks.PutValuesAsync("a/", 50);
        await disks.FreeHistoryAsync(0);

        // The member deletes its old log and tables in the background, so a first snapshot can fit after all.
        var refusal = await Eventually.Returns(TrySnapshotAsync, static failure => failure is not null);

        Assert.Contains("no space for the snapshot's temporary copy", refusal!.Message, StringComparison.Ordinal);
        await disks.PutValuesAsync("b/", 1);

        async Task<Exception?> TrySnapshotAsync()
        {
            await disks.LeaveFreeAsync(0, 48);
            using var snapshot = new Maintenance.MaintenanceClient(disks.Channel(0)).Snapshot(new(), cancellationToken: Token);
            return await Record.ExceptionAsync(() => snapshot.ResponseStream.ReadAllAsync(Token).CountAsync(Token).AsTask());
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_follower_with_nearly_full_memory_installs_a_snapshot()
    {
        await using var disks = await SmallDisks.StartAsync([500, 500, 500], [.. ShortLog, "--election-timeout=3000"]);
        for (var puts = 0; puts < 112; puts++)
        {
            Assert.True(await disks.TryPutNamesAsync("a/"));
        }

        Assert.Equal(5_600, await disks.CountAsync("a/", Follower));
        await disks.Cluster.Stop(Follower, Token);
        await disks.PutValuesAsync("b/", 64);

        disks.Cluster.Start(Follower);

        await disks.Cluster.Serves(Follower, Token);
        await disks.AwaitOutputAsync(Follower, Installed);
        Assert.Equal(5_600, await disks.CountAsync("a/", Follower, isSerializable: true));
    }
}
