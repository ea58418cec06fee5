using System.Diagnostics;
using Coordination.Silo.Clustering;
using Coordination.Silo.Partitions;
using Coordination.Silo.Tests.Support;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Tests.Hosting;

[Collection(SiloCollection.Name)]
public sealed class SiloDeathTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task When_a_node_crashes_calls_among_the_others_succeed_and_calls_to_it_fail_soon()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);

        await cluster.Nodes[2].CrashAsync();

        await AssertCallsToItFailAsync(cluster, CallLostNode(cluster));
    }

    [Fact]
    public async Task When_a_node_hangs_calls_among_the_others_do_not_wait_for_calls_to_it_which_time_out()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);

        cluster.Nodes[2].Freeze();
        var lost = CallLostNode(cluster);
        await CallAmongSurvivorsAsync(cluster);

        Assert.All(lost, static call => Assert.False(call.IsCompleted));
        await AssertCallsToItFailAsync(cluster, lost);
        Assert.All(lost, static call => Assert.IsType<TimeoutException>(call.Exception?.InnerException));
    }

    [Fact]
    public async Task Silo_that_was_declared_dead_is_replaced_without_stopping_anything_else()
    {
        await using var cluster = await EmbeddedSilos.StartAsync(Token);
        var victim = cluster.Nodes[2];
        var before = Assert.IsType<SiloAddress>(victim.Silo.Address);
        var reports = (await victim.AskAsync(3, Token)).AppliedIndex;

        await DeclareDeadAsync(cluster.Table, before);
        await Eventually.Holds(() => victim.Silo.StartedCount == 2);
        foreach (var from in cluster.Nodes)
        {
            await EmbeddedSilos.UntilReachedAsync(from, victim, Token);
        }

        Assert.True(Assert.IsType<SiloAddress>(victim.Silo.Address).Generation > before.Generation);
        Assert.Equal(before.Endpoint, victim.Silo.Address.Endpoint);

        // The replica continued to count, so it was not restarted.
        Assert.True((await victim.AskAsync(3, Token)).AppliedIndex > reports);
        Assert.All(cluster.Nodes.Take(2), node => Assert.Equal(1, node.Silo.StartedCount));
    }

    private static Task[] CallLostNode(EmbeddedSilos cluster) => [.. cluster.Nodes.Take(2).Select(node => node.AskAsync(3, Token))];

    private static async Task CallAmongSurvivorsAsync(EmbeddedSilos cluster)
    {
        foreach (var from in cluster.Nodes.Take(2))
        {
            foreach (var to in cluster.Nodes.Take(2))
            {
                Assert.Equal(to.Id, (await from.AskAsync(to.Id, Token)).Term);
            }
        }
    }

    /// <summary>Calls among the survivors must succeed before and after that.</summary>
    private static async Task AssertCallsToItFailAsync(EmbeddedSilos cluster, Task[] lost)
    {
        var failure = Stopwatch.StartNew();
        while (!lost.All(static call => call.IsCompleted))
        {
            await CallAmongSurvivorsAsync(cluster);
        }

        // Orleans notices a timeout up to a second late, and a busy machine can stall. Its default timeout is ten times as long.
        Assert.True(failure.Elapsed < cluster.Nodes[0].Options.CallTimeout * 3, $"Calls to the lost member took {failure.Elapsed}.");
        Assert.All(lost, static call => Assert.False(call.IsCompletedSuccessfully));
        for (var round = 0; round < 100; round++)
        {
            await CallAmongSurvivorsAsync(cluster);
        }
    }

    /// <summary>Declares a silo dead, as other silos do after missed probes.</summary>
    private static async Task DeclareDeadAsync(InMemoryClusterTable rows, SiloAddress silo)
    {
        IMembershipTable table = new MembershipTable(rows, ReplicaAddress.NameOf(EmbeddedSilo.ClusterId));
        var isWritten = false;
        while (!isWritten)
        {
            var data = await table.ReadAllAsync(Token);
            (var entry, var etag) = data.Get(silo);
            entry.Status = SiloStatus.Dead;
            isWritten = await table.UpdateRowAsync(entry, etag, data.Version.Next(), Token);
        }
    }
}
