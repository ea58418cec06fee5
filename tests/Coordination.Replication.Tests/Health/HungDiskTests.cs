using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.Replication.Tests.Network;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Tests.Health;

[Trait("Tier", "System")]
public sealed class HungDiskTests
{
    private const uint Idle = 7;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Member_with_a_hung_disk_leads_nothing_and_still_renews_leases(bool isLeader)
    {
        using var responds = new ManualResetEventSlim();
        await using var cluster = await ClusterFixture.StartAsync(
            new() { ElectionTimeoutTicks = 75, QuiesceAfterTicks = 2, RequestTimeout = TimeSpan.FromMinutes(2) });
        var idle = await Task.WhenAll(ClusterFixture.Members.Select(member => cluster.Host(member).CreateAsync(Idle, [1, 2, 3])));
        var leader = await cluster.LeaderAsync();
        var hung = isLeader ? leader : (leader % 3) + 1;
        var healthy = ClusterFixture.Members.Where(member => member != hung).ToArray();
        await Eventually.Holds(async () =>
        {
            await Task.WhenAll(idle.Select(replica => replica.TransferLeadershipAsync(hung)));
            return idle[hung - 1].IsLeader;
        });
        await Eventually.Holds(() => idle.All(static replica => replica.GetStatus().IsQuiesced));
        Assert.Equal(ProposalEnd.Applied, (await cluster[hung].ProposeAsync(new LeaseGrantCommand(1, 600))).End);

        cluster.Syncing = member => responds.Wait(member == hung ? Timeout.Infinite : 0);
        try
        {
            Assert.Equal(ProposalEnd.Applied, (await cluster.PutAsync(healthy[0], "key", "value")).End);
            await RenewEverywhereAsync(cluster);

            var successor = await cluster.LeaderAsync(healthy);
            await Eventually.Holds(() => healthy.Any(member => idle[member - 1].IsLeader));
            await Eventually.Holds(() => cluster[hung].LacksEntries && cluster[successor].Planner.FindPreferred([hung]) is null);
            await Eventually.Holds(() => !cluster[successor].CanStore(hung));
            Assert.EndsWith("wal", cluster[hung].DiskStall?.Folder, StringComparison.Ordinal);
            await RenewEverywhereAsync(cluster);
        }
        finally
        {
            responds.Set();
        }

        Assert.Equal("value", await cluster.ReadAsync(hung, "key"));
        await Eventually.Holds(() => cluster[hung] is { LacksEntries: false, DiskStall: null });
    }

    private static async Task RenewEverywhereAsync(ClusterFixture cluster) => Assert.All(
        await Task.WhenAll(ClusterFixture.Members.Select(member => cluster[member].Leases.RenewAsync(1).AsTask())),
        static renewal => Assert.Equal((ReadEnd.Confirmed, 600), (renewal.End, renewal.GrantedSeconds)));
}
