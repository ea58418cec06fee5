using System.Collections.Concurrent;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Hosting;
using Coordination.StateMachine.Apply;

namespace Coordination.Replication.Tests.Network;

public sealed class ClusterTests
{
    [Fact]
    public async Task A_write_through_any_member_is_read_through_every_member()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        long revision = 1;
        for (var i = 0; i < 30; i++)
        {
            var member = ClusterFixture.Members[i % 3];
            var outcome = await cluster.PutAsync(member, "key", $"{i}");
            Assert.Equal(ProposalEnd.Applied, outcome.End);
            Assert.Equal(++revision, outcome.Result.Revision);
            foreach (var reader in ClusterFixture.Members)
            {
                Assert.Equal($"{i}", await cluster.ReadAsync(reader, "key"));
            }
        }
    }

    [Fact]
    public async Task Concurrent_writes_through_all_members_have_different_revisions()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 600).Select(
            i => cluster.PutAsync(ClusterFixture.Members[i % 3], $"key-{i}", $"{i}")));
        Assert.All(outcomes, outcome => Assert.Equal(ProposalEnd.Applied, outcome.End));
        Assert.Equal(Enumerable.Range(2, 600).Select(i => (long)i), outcomes.Select(outcome => outcome.Result.Revision).Order());
    }

    [Fact]
    public async Task Cluster_continues_without_its_leader_which_catches_up_after_a_restart()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var first = await cluster.LeaderAsync();
        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(first, "a", "1")).End);
        await cluster.CloseAsync(first);
        ulong[] others = [.. ClusterFixture.Members.Where(member => member != first)];
        var second = await cluster.LeaderAsync(others);
        foreach (var member in others)
        {
            Assert.Equal("1", await cluster.ReadAsync(member, "a"));
        }

        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(second, "a", "2")).End);
        await cluster.OpenAsync(first);
        Assert.Equal("2", await cluster.ReadAsync(first, "a"));
    }

    [Fact]
    public async Task Isolated_leader_serves_no_stale_reads_and_loses_unacknowledged_writes()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var old = await cluster.LeaderAsync();
        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(old, "a", "1")).End);
        cluster.Isolate(old, isCut: true);
        var lost = cluster[old].ProposeAsync(HostFixture.Put("a", "lost"));
        ulong[] others = [.. ClusterFixture.Members.Where(member => member != old)];
        var next = await cluster.LeaderAsync(others);
        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(next, "a", "2")).End);
        var read = cluster.ReadAsync(old, "a");
        Assert.False(read.IsCompleted);

        cluster.Isolate(old, isCut: false);

        Assert.Equal("2", await read);
        Assert.Equal(ProposalEnd.Superseded, (await lost).End);
        foreach (var member in ClusterFixture.Members)
        {
            Assert.Equal("2", await cluster.ReadAsync(member, "a"));
        }
    }

    [Fact]
    public async Task Follower_that_is_far_behind_gets_a_snapshot_during_writes()
    {
        await using var cluster = await ClusterFixture.StartAsync(
            new PartitionReplicaOptions { FlushEntries = 20, CatchUpEntries = 10, CachedValueBytes = 1_000 });
        var leader = await cluster.LeaderAsync();
        var behind = ClusterFixture.Members.First(member => member != leader);
        await cluster.PutAsync(leader, "before", "1");
        await cluster.CloseAsync(behind);
        await cluster.OutrunAsync(leader, cluster[leader].GetStatus().AppliedIndex);

        await cluster.OpenAsync(behind);
        for (var i = 300; i < 400; i++)
        {
            Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(leader, $"key-{i % 50}", $"{i}")).End);
        }

        Assert.Equal("399", await cluster.ReadAsync(behind, "key-49"));
        Assert.True(cluster.Snapshots > 0, "The follower caught up without a snapshot.");
        Assert.Equal(cluster[leader].View.Revision, cluster[behind].View.Revision);
        await AssertSameHistoryAsync(cluster, leader, behind);

        // The restarted replica starts from the installed snapshot.
        var snapshots = cluster.Snapshots;
        await cluster.CloseAsync(behind);
        await cluster.OpenAsync(behind);
        Assert.Equal("399", await cluster.ReadAsync(behind, "key-49"));
        Assert.Equal(snapshots, cluster.Snapshots);
        Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(behind, "after", "1")).End);
        await AssertSameHistoryAsync(cluster, leader, behind);
    }

    [Fact]
    public async Task A_snapshot_transfer_ends_with_its_leadership()
    {
        await using var cluster = await ClusterFixture.StartAsync(new PartitionReplicaOptions { FlushEntries = 20, CatchUpEntries = 10 });
        var leader = await cluster.LeaderAsync();
        var others = ClusterFixture.Members.Where(member => member != leader).ToArray();
        var transfers = new ConcurrentQueue<(CancellationToken Ending, TaskCompletionSource<bool> Result)>();
        cluster.Transfer = ending =>
        {
            var result = new TaskCompletionSource<bool>();
            transfers.Enqueue((ending, result));
            return result.Task;
        };
        await cluster.CloseAsync(others[0]);
        await cluster.OutrunAsync(leader, cluster[leader].GetStatus().AppliedIndex);
        await cluster.OpenAsync(others[0]);
        await Eventually.Holds(() => !transfers.IsEmpty);

        await Eventually.Holds(async () =>
        {
            await cluster[leader].TransferLeadershipAsync(others[1]);
            return transfers.First().Ending.IsCancellationRequested;
        });

        cluster.Transfer = null;
        await Eventually.Holds(() =>
        {
            transfers.ToList().ForEach(static one => one.Result.TrySetResult(false));
            return cluster[others[0]].View.Revision == cluster[others[1]].View.Revision;
        });
    }

    [Fact]
    public async Task A_completed_read_does_not_keep_its_view_in_memory()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        var leader = await cluster.LeaderAsync();
        var view = await Task.Run(async () => new WeakReference((await cluster[leader].ReadAsync()).View));

        await Eventually.Holds(async () =>
        {
            await cluster.PutAsync(leader, "key", "value");
            GC.Collect();
            return !view.IsAlive;
        });
    }

    private static async Task AssertSameHistoryAsync(ClusterFixture cluster, ulong one, ulong other)
    {
        var read = await cluster[other].ReadAsync();
        var reread = await cluster[one].ReadAsync();
        Assert.Equal(ApplyError.None, reread.View!.Hash(0, out var expected));
        Assert.Equal(ApplyError.None, read.View!.Hash(0, out var actual));
        Assert.Equal(expected, actual);
    }
}
