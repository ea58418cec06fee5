using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using static Coordination.Server.Tests.Restoring.RestoreSteps;

namespace Coordination.Server.Tests.Restoring;

/// <summary>The first member of a cluster continues alone, so that it and the two old members each have a majority.</summary>
[Trait("Tier", "System")]
public sealed class UndoneRestoreTests
{
    private static readonly string[] Old = ["n2", "n3"];

    [Fact]
    public async Task Rejected_members_stay_out_until_an_undo_which_then_lasts_in_any_order_of_starts()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await RestoreAloneAsync(cluster);
        var restored = await PutAsync(cluster, "n1", "regretted");
        await ExpectRefusalsAsync(cluster);
        await StopAsync(cluster, "n1");
        await ExpectRefusalsAsync(cluster);

        cluster.Configure = static options => options with { RaiseRevisions = options.ForceNewCluster };
        await cluster.StartAloneAsync("n2");
        await StopAsync(cluster, "n2");
        await cluster.StartAsync("n1");
        await cluster.StartAsync("n2");

        var undone = (await new PartitionClient(cluster.Channel("n2")).PutAsync("new")).Header;
        Assert.Equal("later new saved", await ReadAsync(cluster, "n2"));
        Assert.True(undone.Revision > restored.Revision && undone.RaftTerm > restored.RaftTerm, $"{undone} follows {restored}.");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Old_members_that_boot_first_do_not_undo_a_restore()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await RestoreAloneAsync(cluster);
        await StopAsync(cluster, "n1");
        await Task.WhenAll(Old.Select(cluster.StartAsync));

        await cluster.StartAsync("n1");

        await Task.WhenAll(Old.Select(name => cluster[name].Failed)).WaitAsync(TestContext.Current.CancellationToken);
        Assert.Equal("saved", await ReadAsync(cluster, "n1"));
    }

    [Fact]
    public async Task Members_that_a_takeover_has_removed_stay_out_while_it_is_down()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await StopAsync(cluster, "n1", "n2", "n3");
        await cluster.StartAloneAsync("n1");
        await ExpectRemovalsAsync();

        await StopAsync(cluster, "n1");

        await ExpectRemovalsAsync();

        Task ExpectRemovalsAsync() =>
            Task.WhenAll(Old.Select(name => Assert.ThrowsAsync<MemberRemovedException>(() => cluster.StartAsync(name))));
    }

    private static Task ExpectRefusalsAsync(EmbeddedCluster cluster) => Task.WhenAll(Old.Select(async name =>
    {
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync(name));
        Assert.Contains("is from before a restore", refusal.Message, StringComparison.Ordinal);
    }));

    private static async Task RestoreAloneAsync(EmbeddedCluster cluster)
    {
        var identity = cluster["n1"].Foundation.Directory.Identity;
        await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n1");

        // A new member serves before it has its vote.
        await Eventually.Holds(() => Old.All(name => cluster[name].Foundation.Store.Default.GetMembers().Voters.Count == 3));
        await SaveAsync(cluster);
        await PutAsync(cluster, "n1", "later");
        await StopAsync(cluster, "n1", "n2", "n3");
        await RestoreAsync(cluster, "n1", identity);
    }
}
