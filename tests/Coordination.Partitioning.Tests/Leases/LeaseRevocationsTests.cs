using Coordination.EmbeddedNodes;

namespace Coordination.Partitioning.Tests.Leases;

[Trait("Tier", "System")]
public sealed class LeaseRevocationsTests
{
    [Fact]
    public async Task A_partition_without_a_quorum_does_not_delay_the_leases_of_others()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        var lone = await new PartitionClient(cluster.Channel("n1")).CreateAsync("lone/", replicas: 1);
        var healthy = await cluster.CreatePartitionAsync();
        var stopped = cluster.Names.Single(name => cluster[name].MemberId == lone.Replicas[0].MemberId);
        var running = cluster.Names.First(name => name != stopped);
        var client = new PartitionClient(cluster.Channel(running));
        var stuck = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => client.GrantAsync(600)));
        await Task.WhenAll(stuck.Select(lease => client.PutAsync($"lone/{lease}", lease: lease)));
        await client.PutAsync("app/shared", lease: stuck[0]);
        await cluster.StopAsync(stopped);
        await cluster.UntilLeaderAsync();
        await cluster.UntilLeaderAsync(healthy.Id);

        // These wait for the request timeout.
        var waiting = Task.WhenAll(stuck.Select(client.RevokeAsync));
        await Eventually.Equal(string.Empty, () => client.KeysAsync("app/", "app0"));
        for (var round = 0; round < 3; round++)
        {
            await client.PutAsync("app/lock", lease: await client.GrantAsync(600, id: 7));
            await client.RevokeAsync(7);
            Assert.Empty(await client.KeysAsync("app/", "app0"));
        }

        Assert.False(waiting.IsCompleted);
        await cluster.StartAsync(stopped);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await Eventually.Equal(string.Empty, () => client.KeysAsync("lone/", "lone0"));
    }
}
