using Coordination.EmbeddedNodes;
using static Coordination.Server.Tests.Restoring.RestoreSteps;

namespace Coordination.Server.Tests.Restoring;

/// <summary>The first member of a grown cluster is restored alone, so that it and the two old members each have a majority.</summary>
[Trait("Tier", "System")]
public sealed class UndoneRestoreTests
{
    [Fact]
    public async Task Restored_member_does_not_stop_the_cluster_that_has_continued_without_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await RestoreAloneAsync(cluster);
        await StopAsync(cluster, "n1");
        await Task.WhenAll(cluster.StartAsync("n2"), cluster.StartAsync("n3"));

        await ExpectRefusalAsync(cluster, "n1", "has started again and serves clients");

        await PutAsync(cluster, "n2", "new");
        Assert.Equal("later new saved", await ReadAsync(cluster, "n3"));
        Assert.False(cluster["n2"].Failed.IsCompleted || cluster["n3"].Failed.IsCompleted);

        // The operator can still choose the restored data.
        await StopAsync(cluster, "n2", "n3");
        await ExpectRefusalAsync(cluster, "n1", MarkOf(cluster, "n1"));
        File.Delete(MarkOf(cluster, "n1"));
        await cluster.StartAsync("n1");
        Assert.Equal("saved", await ReadAsync(cluster, "n1"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Rejected_members_stay_out_while_the_restored_one_is_down_until_the_operator_decides()
    {
        string[] old = ["n2", "n3"];
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await RestoreAloneAsync(cluster);
        await StopAsync(cluster, "n1");
        await cluster.StartAsync("n1");

        await Task.WhenAll(old.Select(name => ExpectRefusalAsync(cluster, name, "is from before a restore")));

        Assert.False(cluster["n1"].Failed.IsCompleted);
        await StopAsync(cluster, "n1");
        await Task.WhenAll(old.Select(name => ExpectRefusalAsync(cluster, name, MarkOf(cluster, name))));
        Array.ForEach(old, name => File.Delete(MarkOf(cluster, name)));
        await Task.WhenAll(old.Select(cluster.StartAsync));
        Assert.Equal("later saved", await ReadAsync(cluster, "n3"));
    }

    private static string MarkOf(EmbeddedCluster cluster, string name) => Path.Combine(cluster.GetDataDirectory(name), "second-cluster");

    private static async Task ExpectRefusalAsync(EmbeddedCluster cluster, string name, string text)
    {
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync(name));
        Assert.Contains(text, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task RestoreAloneAsync(EmbeddedCluster cluster)
    {
        var identity = cluster["n1"].Foundation.Directory.Identity;
        await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n1");
        await SaveAsync(cluster);
        await PutAsync(cluster, "n1", "later");
        await StopAsync(cluster, "n1", "n2", "n3");
        await RestoreAsync(cluster, "n1", identity);
    }
}
