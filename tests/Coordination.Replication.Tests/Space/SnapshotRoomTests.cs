using System.Runtime.CompilerServices;
using Coordination.Replication.Hosting;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Apply;
using Coordination.Storage.State;

namespace Coordination.Replication.Tests.Space;

public sealed class SnapshotRoomTests
{
    private static readonly PartitionReplicaOptions ShortLog = new() { FlushEntries = 20, CatchUpEntries = 10 };

    [Fact]
    public async Task A_replica_that_restarts_without_its_keys_serves_none_and_helps_to_elect_the_leader_that_restores_them()
    {
        await using var cluster = await ClusterFixture.StartAsync(ShortLog);
        var (leader, behind) = await LeaveBehindAsync(cluster);
        var other = ClusterFixture.Members.Single(member => member != leader && member != behind);
        await cluster.OutrunAsync(other, cluster[other].GetStatus().AppliedIndex);
        DiscardKeys(cluster.FolderOf(behind));
        await cluster.CloseAsync(leader);

        cluster.Isolate(behind, isCut: true);
        await cluster.OpenAsync(behind);

        var view = cluster[behind].View;
        Assert.Equal((ApplyError.Compacted, true), (view.Read(HostFixture.Get("before"), out _), view.IsOvertaken));
        Assert.True(cluster[behind].LacksEntries);
        cluster.Isolate(behind, isCut: false);
        Assert.Equal(other, await cluster.LeaderAsync(other, behind));
        await Eventually.Holds(async () => (await cluster.PutAsync(other, "after", "2")).End == ProposalEnd.Applied);
        Assert.Equal(("1", "2"), (await cluster.ReadAsync(behind, "before"), await cluster.ReadAsync(behind, "after")));
    }

    [Fact]
    public async Task A_member_without_its_keys_cannot_become_a_cluster_of_its_own()
    {
        await using var cluster = await ClusterFixture.StartAsync(ShortLog);
        var (_, behind) = await LeaveBehindAsync(cluster);
        DiscardKeys(cluster.FolderOf(behind));

        var refusal = await Assert.ThrowsAsync<IOException>(
            () => cluster.OpenAsync(behind, static options => options with { TakesOver = true }));

        Assert.Contains("use --force-new-cluster on another member", refusal.Message, StringComparison.Ordinal);
        await cluster.OpenAsync(behind);
        await Eventually.Holds(() => !cluster[behind].View.IsUnloaded);
        Assert.Equal("1", await cluster.ReadAsync(behind, "before"));
    }

    [Fact]
    public async Task Nothing_keeps_the_state_that_a_snapshot_has_replaced()
    {
        await using var cluster = await ClusterFixture.StartAsync(ShortLog);
        var (_, behind) = await LeaveBehindAsync(cluster);
        cluster.Isolate(behind, isCut: true);
        await cluster.OpenAsync(behind);
        var replaced = ReferToView(cluster[behind]);

        cluster.Isolate(behind, isCut: false);

        await Eventually.Holds(() =>
        {
            GC.Collect();
            return !replaced.IsAlive && cluster.Snapshots > 0;
        });
    }

    [Fact]
    public async Task With_little_memory_the_old_keys_are_unloaded_for_a_snapshot()
    {
        await using var cluster = await ClusterFixture.StartAsync(ShortLog);
        var (_, behind) = await LeaveBehindAsync(cluster);
        cluster.Isolate(behind, isCut: true);
        await cluster.OpenAsync(behind, static options => options with { StateMemoryBytesMax = 500 });
        var old = cluster[behind].View;

        cluster.Isolate(behind, isCut: false);

        await Eventually.Holds(() => cluster[behind].View.Revision > old.Revision);
        Assert.Equal((ApplyError.Compacted, true), (old.Read(HostFixture.Get("before"), out _), old.IsOvertaken));
        Assert.Equal("1", await cluster.ReadAsync(behind, "before"));
    }

    private static async Task<(ulong Leader, ulong Behind)> LeaveBehindAsync(ClusterFixture cluster)
    {
        var leader = await cluster.LeaderAsync();
        var behind = ClusterFixture.Members.First(member => member != leader);
        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(behind, "before", "1")).End);
        await cluster.CloseAsync(behind);
        await cluster.OutrunAsync(leader, cluster[leader].GetStatus().AppliedIndex);
        return (leader, behind);
    }

    private static void DiscardKeys(string folder)
    {
        using var store = RocksDbStateStore.Open(RestoredGroup.GetStoreDirectory(folder), new StateStoreOptions());
        store.DiscardKeys();
        store.Flush();
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ReferToView(PartitionReplica replica) => new(replica.View);
}
