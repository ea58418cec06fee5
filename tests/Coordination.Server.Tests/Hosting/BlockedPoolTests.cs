using Coordination.EmbeddedNodes;

namespace Coordination.Server.Tests.Hosting;

[CollectionDefinition(nameof(BlockedPoolTests), DisableParallelization = true)]
[Collection(nameof(BlockedPoolTests))]
public sealed class BlockedPoolTests
{
    [Fact]
    public async Task Members_commit_while_other_code_blocks_the_pool()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        var puts = cluster.Names.Select(async name => await new PartitionClient(cluster.Channel(name)).PutAsync("key"));

        Assert.True(await BlockedPool.RunAsync(blockers: 200, () => BlockedPool.Succeeds(Task.WhenAll(puts))));
    }
}
