using Coordination.Silo.Partitions;
using Coordination.Silo.Tests.Support;

namespace Coordination.Silo.Tests.Hosting;

[Collection(SiloCollection.Name)]
public sealed class SiloRoutingTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Calls_reach_the_member_that_the_key_names_from_everywhere()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        foreach (var from in cluster.Nodes)
        {
            foreach (var to in cluster.Nodes)
            {
                Assert.Equal(to.Id, (await from.AskAsync(to.Id, Token)).Term);
            }
        }
    }

    [Fact]
    public async Task Nodes_that_start_at_the_same_time_find_each_other()
    {
        await using var cluster = await EmbeddedSilos.StartTogetherAsync(Token);

        Assert.All(cluster.Nodes, node => Assert.Equal(1, node.Silo.StartedCount));
    }

    [Fact]
    public async Task All_calls_of_a_replica_work_from_another_node()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        var from = cluster.Nodes[0];
        var replica = from.Silo.GetReplica(new ReplicaAddress(7, 2));

        var refusal = await Assert.ThrowsAsync<PartitionNotHostedException>(() => replica.GetReportAsync(Token));
        Assert.Equal("Member 0000000000000002 has no replica of partition 7.", refusal.Message);
        cluster.Nodes[1].Hosting.Map[7] = true;
        await replica.KeepAsync();
        Assert.Equal(LeadershipMove.Done, await replica.TransferLeadershipAsync(3, Token));
        Assert.Equal(new ReplicaReport(2, 3, 1, 12, IsLearner: false), await replica.GetReportAsync(Token));
        cluster.Nodes[1].Hosting.Map.Clear();
        await replica.KeepAsync();
        await Assert.ThrowsAsync<PartitionNotHostedException>(() => replica.GetReportAsync(Token));
    }

    [Fact]
    public async Task Replica_responds_while_other_calls_are_pending()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token, EmbeddedSilos.LongCallTimeout);
        var gate = new TaskCompletionSource();
        cluster.Nodes[1].Hosting.Gate = gate.Task;
        var replica = cluster.Nodes[0].Silo.GetReplica(new ReplicaAddress(0, 2));
        Task<LeadershipMove>[] waiting = [.. Enumerable.Range(0, 20).Select(_ => replica.TransferLeadershipAsync(1, Token))];

        Assert.Equal(2ul, (await replica.GetReportAsync(Token)).Term);
        Assert.All(waiting, call => Assert.False(call.IsCompleted));
        gate.SetResult();
        await Task.WhenAll(waiting);
    }

    [Fact]
    public async Task Cancelled_call_returns_immediately()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        cluster.Nodes[1].Hosting.Gate = new TaskCompletionSource().Task;
        using var cancelled = new CancellationTokenSource();
        var call = cluster.Nodes[0].Silo.GetReplica(new ReplicaAddress(0, 2)).TransferLeadershipAsync(1, cancelled.Token);

        await cancelled.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call).WaitAsync(EmbeddedSilos.Patience, Token);
    }

    [Fact]
    public async Task Call_to_a_member_without_a_silo_fails_and_is_not_redirected()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token, EmbeddedSilos.LongCallTimeout);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => cluster.Nodes[0].AskAsync(9, Token));

        Assert.Contains("Member 0000000000000009 has no active silo.", refusal.ToString(), StringComparison.Ordinal);
        Assert.IsNotType<TimeoutException>(refusal, exactMatch: false);
    }
}
