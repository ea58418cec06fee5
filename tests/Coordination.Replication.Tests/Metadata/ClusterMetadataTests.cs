using System.Text;
using Coordination.Replication.Metadata;
using Coordination.Replication.Reads;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;

namespace Coordination.Replication.Tests.Metadata;

public sealed class ClusterMetadataTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(500);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_write_through_a_follower_is_read_through_every_member()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        var leader = await cluster.LeaderAsync();
        foreach (var follower in ClusterFixture.Members.Where(member => member != leader))
        {
            var outcome = await cluster[follower].Metadata.TryWriteAsync([Put("a", $"{follower}"), Put("b", "x")]);
            Assert.Equal(MetadataWriteEnd.Written, outcome.End);
            Assert.Equal(outcome.Version, cluster[follower].Metadata.Current.Version);
            foreach (var reader in ClusterFixture.Members)
            {
                Assert.Equal($"a={follower}@{outcome.Version} b=x@{outcome.Version}", await ReadAsync(cluster, reader));
            }
        }
    }

    [Fact]
    public async Task Only_one_concurrent_insert_of_a_row_succeeds()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 30).Select(i => cluster[ClusterFixture.Members[i % 3]].Metadata
            .TryWriteAsync([new MetadataWrite("row", MetadataCondition.Absent, Bytes($"{i}"))])));
        var winner = Array.FindIndex(outcomes, outcome => outcome.End == MetadataWriteEnd.Written);
        Assert.Equal(29, outcomes.Count(outcome => outcome == new MetadataWriteOutcome(MetadataWriteEnd.ConditionFailed, 1)));
        Assert.Equal($"row={winner}@1", await ReadAsync(cluster, 2));
    }

    [Fact]
    public async Task Rows_and_versions_survive_a_restart_of_every_member()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        await cluster[1].Metadata.TryWriteAsync([Put("kept", "1"), Put("gone", "2")]);
        await cluster[2].Metadata.TryWriteAsync([new MetadataWrite("gone", MetadataCondition.AtVersion(1), null)]);
        foreach (var member in ClusterFixture.Members)
        {
            await cluster.CloseAsync(member);
        }

        foreach (var member in ClusterFixture.Members)
        {
            await cluster.OpenAsync(member);
        }

        await Task.WhenAll(ClusterFixture.Members.Select(member => cluster[member].Started)).WaitAsync(Token);
        Assert.Equal("kept=1@1", await ReadAsync(cluster, 3));
        Assert.Equal(new MetadataWriteOutcome(MetadataWriteEnd.Written, 3), await cluster[1].Metadata.TryWriteAsync([Put("gone", "3")]));
    }

    [Fact]
    public async Task Snapshot_restores_the_rows_and_ends_waits_for_them()
    {
        await using var cluster = await ClusterFixture.StartAsync(new PartitionReplicaOptions { FlushEntries = 20, CatchUpEntries = 10 });
        var leader = await cluster.LeaderAsync();
        var behind = ClusterFixture.Members.First(member => member != leader);
        await cluster[behind].Metadata.TryWriteAsync([Put("a", "1")]);
        cluster.Isolate(behind, isCut: true);
        var change = cluster[behind].Metadata.WaitForChangeAsync(1, Token);
        await cluster[leader].Metadata.TryWriteAsync([Put("a", "2"), Put("b", "2")]);
        await cluster.OutrunAsync(leader, cluster[behind].GetStatus().AppliedIndex);
        Assert.False(change.IsCompleted);
        cluster.Isolate(behind, isCut: false);

        Assert.Equal("a=2@2 b=2@2", Describe(await change));
        Assert.True(cluster.Snapshots > 0, "The follower caught up without a snapshot.");
        Assert.Equal("a=2@2 b=2@2", await ReadAsync(cluster, behind));

        await cluster.CloseAsync(behind);
        await cluster.OpenAsync(behind);
        Assert.Equal("a=2@2 b=2@2", Describe(cluster[behind].Metadata.Current));
    }

    [Fact]
    public async Task Waits_for_a_change_end_on_every_member()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        long seen = 0;
        for (var i = 0; i < 50; i++)
        {
            var changes = ClusterFixture.Members.Select(member => cluster[member].Metadata.WaitForChangeAsync(seen, Token)).ToList();
            var outcome = await cluster[ClusterFixture.Members[i % 3]].Metadata.TryWriteAsync([Put("a", $"{i}")]);
            Assert.Equal(MetadataWriteEnd.Written, outcome.End);
            Assert.All(await Task.WhenAll(changes), change => Assert.Equal($"a={i}@{outcome.Version}", Describe(change)));
            seen = outcome.Version;
        }

        // An existing version ends the wait immediately, and a failed write is not a change.
        Assert.Equal(seen, (await cluster[1].Metadata.WaitForChangeAsync(seen - 1, Token)).Version);
        var next = cluster[1].Metadata.WaitForChangeAsync(seen, Token);
        await cluster[1].Metadata.TryWriteAsync([new MetadataWrite("a", MetadataCondition.Absent, null)]);
        await cluster.PutAsync(1, "key", "value");
        Assert.False(next.IsCompleted);
    }

    [Fact]
    public async Task A_wait_for_a_change_ends_with_its_token_and_with_the_replica()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var metadata = cluster[1].Metadata;
        using var ended = new CancellationTokenSource();
        var cancelled = metadata.WaitForChangeAsync(0, ended.Token);
        var stopped = metadata.WaitForChangeAsync(0, Token);
        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.False(stopped.IsCompleted);
        await cluster.CloseAsync(1);
        await Assert.ThrowsAsync<ReplicaStoppedException>(() => stopped);
        await Assert.ThrowsAsync<ReplicaStoppedException>(() => metadata.WaitForChangeAsync(0, Token));
        Assert.Equal(MetadataWriteEnd.Unknown, (await metadata.TryWriteAsync([Put("a", "1")])).End);
        Assert.Equal(ReadEnd.Stopped, (await metadata.ReadAsync()).End);
    }

    [Fact]
    public async Task Without_a_quorum_a_write_is_unknown_and_a_read_fails_in_time()
    {
        await using var cluster = await ClusterFixture.StartAsync(new PartitionReplicaOptions { RequestTimeout = Soon });
        await cluster.CloseAsync(1);
        await cluster.CloseAsync(2);
        var write = cluster[3].Metadata.TryWriteAsync([Put("a", "1")]);
        var read = cluster[3].Metadata.ReadAsync();
        Assert.Equal(MetadataWriteEnd.Unknown, (await write.WaitAsync(Token)).End);
        Assert.Equal(new MetadataRead(ReadEnd.TimedOut, null), await read.WaitAsync(Token));
    }

    [Fact]
    public async Task Write_to_an_unresponsive_leader_times_out()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader with { RequestTimeout = Soon });
        var leader = await cluster.LeaderAsync();
        var follower = ClusterFixture.Members.First(member => member != leader);
        var released = new TaskCompletionSource();
        cluster.ForwardsHeld = released.Task;
        var outcome = await cluster[follower].Metadata.TryWriteAsync([Put("a", "1")]).WaitAsync(Token);
        released.SetResult();
        Assert.Equal(MetadataWriteEnd.Unknown, outcome.End);
    }

    [Fact]
    public async Task Invalid_write_is_rejected_before_it_is_proposed()
    {
        await using var cluster = await ClusterFixture.StartAsync(ClusterFixture.StableLeader);
        await Assert.ThrowsAsync<ArgumentException>(() => cluster[1].Metadata.TryWriteAsync([]));
        await Assert.ThrowsAsync<ArgumentException>(() => cluster[1].Metadata.TryWriteAsync([Put("a", "1"), Put("a", "2")]));
        await cluster[1].ProposeAsync(new AlarmCommand(AlarmAction.Activate, 1, AlarmKind.Corrupt));
        Assert.Equal(MetadataWriteEnd.Refused, (await cluster[1].Metadata.TryWriteAsync([Put("a", "1")])).End);
    }

    private static async Task<string> ReadAsync(ClusterFixture cluster, ulong member)
    {
        var read = await cluster[member].Metadata.ReadAsync().WaitAsync(Token);
        Assert.True(read.IsConfirmed, $"{read.End}");
        return Describe(read.Snapshot);
    }

    private static string Describe(MetadataSnapshot metadata) => string.Join(
        ' ', metadata.Rows.Select(row => $"{row.Key}={Encoding.UTF8.GetString(row.Value.Value.Span)}@{row.Value.Version}"));

    private static MetadataWrite Put(string key, string value) => new(key, MetadataCondition.None, Bytes(value));

    private static byte[] Bytes(string text) => HostFixture.Bytes(text);
}
