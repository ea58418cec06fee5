using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>The member with a partition's only replica is down, and the map moves that replica to a member that runs.</summary>
[Trait("Tier", "System")]
public sealed class StuckMoveTests
{
    [Fact]
    public async Task The_empty_target_neither_allows_a_removal_nor_prevents_a_drop()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        await cluster["n1"].Services.GetRequiredService<PartitionChanges>().CreateAsync("b/"u8.ToArray(), 1, isAutomatic: false);
        var lost = (await cluster["n1"].Services.GetRequiredService<PartitionMapEditor>().ReadAsync()).Find(1)!.Replicas[0];
        await cluster.StopAsync(cluster.Names.Single(name => cluster[name].MemberId == lost));
        await cluster.UntilLeaderAsync(0);
        var (target, present) = (cluster.Nodes.First(), cluster.Nodes.Select(static node => node.MemberId).ToHashSet());
        await target.Services.GetRequiredService<PartitionMapEditor>().ReplaceAsync(1, entry => entry.WithReplica(lost, target.MemberId));
        await Eventually.Holds(() => target.Foundation.Store.Find(1) is not null);
        var removal = target.Services.GetRequiredService<MemberRemoval>();
        var partitions = ActivatorUtilities.CreateInstance<LostPartitions>(target.Services, new EtcdServiceOptions());

        var refusal = await Assert.ThrowsAsync<RefusedException>(() => removal.RemoveAsync(lost, static _ => { }, present));
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => partitions.DropAsync(1))
            is null or RefusedException { Refusal.Kind: RefusalKind.NotFound });

        Assert.Contains("partitions 1 lose their majority", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await removal.RemoveAsync(lost, static _ => { }, present));
    }
}
