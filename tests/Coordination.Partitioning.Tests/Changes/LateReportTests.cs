using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Silo.Partitions;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Partitioning.Tests.Changes;

/// <summary>One of three replicas is down, and the report of another one is late. The partition has its majority.</summary>
[Trait("Tier", "System")]
public sealed class LateReportTests
{
    [Theory]
    [InlineData(int.MaxValue, 600)]
    [InlineData(1, 0)]
    public async Task Partition_that_serves_a_read_or_reports_later_is_not_lost(int lateReports, int electionSeconds)
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/");
        await cluster.StopAsync("n3");
        await cluster.UntilLeaderAsync(1);
        await new PartitionClient(cluster.Channel("n1")).PutAsync("b/1");
        var leader = cluster["n1"].Foundation.Store.Find(1)!.IsLeader ? cluster["n1"] : cluster["n2"];
        var asked = cluster.Nodes.Single(node => node != leader);

        // The election timeout limits the read. Without any time for it, only the reports count.
        var options = new EtcdServiceOptions { ElectionTimeout = TimeSpan.FromSeconds(electionSeconds) };
        LostPartitions Create() => ActivatorUtilities.CreateInstance<LostPartitions>(
            asked.Services, new LateReports(asked.Services.GetRequiredService<IReplicaRequests>(), leader, lateReports), options);

        var repair = await Assert.ThrowsAsync<RefusedException>(() => Create().RepairAsync(1, source: 0));
        var drop = await Assert.ThrowsAsync<RefusedException>(() => Create().DropAsync(1));

        Assert.All(
            [repair, drop], static refusal => Assert.Contains("has a leader or a majority", refusal.Message, StringComparison.Ordinal));
    }

    /// <summary>Fails the first reports of a member. Later ones come from its replica without the network and its timeout.</summary>
    private sealed class LateReports(IReplicaRequests real, Server.CoordinatorNode late, int count) : IReplicaRequests
    {
        private int _asked;

        public Task<ReplicaReport> GetReportAsync(ReplicaAddress address) =>
            address.Member != late.MemberId ? real.GetReportAsync(address)
            : Interlocked.Increment(ref _asked) <= count ? throw new MemberUnreachableException("it gave no answer within 1 s")
            : late.Services.GetRequiredService<IReplicaRequests>().GetReportAsync(address);

        public Task<LeadershipMove> TransferLeadershipAsync(ReplicaAddress leader, ulong target) =>
            real.TransferLeadershipAsync(leader, target);
    }
}
