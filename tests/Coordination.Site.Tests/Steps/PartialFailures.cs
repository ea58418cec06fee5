using Coordination.Client;
using Coordination.Site.Tests.Applications;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Steps;

/// <summary>Faults in which a part is slow or half broken. A healthy majority must keep serving, and no holder may lose its lock.</summary>
internal static class PartialFailures
{
    /// <summary>A stall of the test machine can cause an election, and a split vote a second one.</summary>
    private const ulong ElectionsMax = 2;

    public static Task HangDisk(TestSite site, Machine machine, string calls) => site.Workload.KeepsLocksDuring(async () =>
    {
        await using var delay = new SyncDelay(site.Folder);
        await delay.Start([machine], TimeSpan.FromHours(1), calls);
        await Task.WhenAll(site.Operator.DoctorSays($"The disk of {machine.Name} is stalled"), OutlastLeases(site));
    });

    /// <summary>A disk that also blocks the leader's loop keeps it from handing over.</summary>
    public static Task HangDiskOfLeader(TestSite site, string calls) =>
        History.Explains(site, leader => HangDisk(site, leader, calls), "handed over: this member has a stalled disk", "expired");

    public static Task SlowDownDisks(TestSite site) => KeepsLeaderDuring(site, async () =>
    {
        await using var delay = new SyncDelay(site.Folder);
        await delay.Start(site.Machines, TimeSpan.FromMilliseconds(400));
        await OutlastLeases(site);
    });

    /// <summary>Cuts the link between the leader and one follower. Each member must serve again while it is cut.</summary>
    public static Task CutLink(TestSite site) => site.Workload.KeepsLocksDuring(async () =>
    {
        var leader = await site.Cluster.Leader();
        site.Links.Cut(leader, site.AnyMachine(except: leader));
        await Task.WhenAll([OutlastLeases(site), .. site.Machines.Select(site.Cluster.Serves)]);
        site.Links.Table.Heal();
    });

    /// <summary>Writes a value that needs several election timeouts to pass a link.</summary>
    public static Task SlowDownLinks(TestSite site) => KeepsLeaderDuring(site, async () =>
    {
        const int BytesPerSecond = 200_000;
        var value = new byte[BytesPerSecond * 2];
        site.Random.NextBytes(value);
        site.Links.Table.All.ToList().ForEach(static link => link.Throttle(BytesPerSecond));
        await Wait.For(() => site.Workload.Root.KeyValues.PutAsync("data/large", value));
        await Task.WhenAll([OutlastLeases(site), .. site.Machines.Select(site.Cluster.Serves)]);
        site.Links.Table.Heal();
    });

    /// <summary>Kills each leader long before a lease could expire under it. An abandoned lease must expire all the same.</summary>
    public static Task CrashLoop(TestSite site) => site.Workload.KeepsLocksDuring(async () =>
    {
        const int CrashesMax = 10;
        var timeToLive = TimeSpan.FromSeconds(20);
        var root = site.Workload.Root;
        var lease = await Wait.For(() => root.Leases.GrantAsync(timeToLive));
        await Wait.For(() => root.KeyValues.PutAsync("data/abandoned", "", new PutOptions { Lease = lease.Id }));
        for (var crashes = 0; (await Wait.For(() => root.KeyValues.GetAsync("data/abandoned"))).KeyValue is not null; crashes++)
        {
            Assert.True(crashes < CrashesMax, $"A lease of {timeToLive.TotalSeconds} s has outlived {crashes} leaders.");
            var leader = await site.Cluster.Leader();
            await leader.Process.Kill();
            leader.Start();
            await Task.WhenAll(site.Cluster.Serves(leader), Wait.Lasting(timeToLive / 4));
        }
    });

    public static Task BeGreedy(TestSite site) => site.Workload.KeepsLocksDuring(async () =>
    {
        await using (var greedy = await GreedyClient.SignIn(site.AnyMachine(), site.Certificates, site.Journal))
        {
            await greedy.Fill();
            await Task.WhenAll(greedy.Flood(), OutlastLeases(site));
        }

        // Later backups would otherwise take long.
        await Wait.For(() => site.Workload.Root.KeyValues.DeleteRangeAsync(KeyRange.Prefix(GreedyClient.Prefix)));
        await PartitionProcedures.CompactHistory(site);
    });

    private static Task KeepsLeaderDuring(TestSite site, Func<Task> fault) => site.Workload.KeepsLocksDuring(async () =>
    {
        var before = await site.Cluster.Term();
        await fault();
        var elections = await site.Cluster.Term() - before;
        Assert.True(elections <= ElectionsMax, $"The fault has caused {elections} elections.");
    });

    /// <summary>Lets the fault last until leases would have expired without renewals, and checks that the applications work then.</summary>
    private static async Task OutlastLeases(TestSite site)
    {
        await Wait.Lasting(Workload.TimeToLive * 1.5);
        await site.Workload.Continues();
    }
}
