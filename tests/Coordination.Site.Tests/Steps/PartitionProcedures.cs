using System.Globalization;
using Coordination.Protocol.V1;

namespace Coordination.Site.Tests.Steps;

/// <summary>The procedures of <c>docs/operations/partitions.md</c>.</summary>
internal static class PartitionProcedures
{
    /// <summary>Lets the partition of the locks or of the services lose its majority, while the cluster keeps its own.</summary>
    public static async Task Repair(TestSite site)
    {
        // With three members, only a partition with two replicas can be in that state. Both have every acknowledged write.
        var prefix = site.Random.Next(2) == 0 ? "locks/" : "services/";
        await Join(site, prefix);
        await site.Operator.RunUntil(
            async () => await site.Cluster.FindPartition(prefix) is not null, "partitions", "create", prefix, "--replicas=2");
        await site.Workload.Continues();
        var partition = (await site.Cluster.FindPartition(prefix))!;
        var lost = site.Cluster.Named(partition.Replicas[site.Random.Next(2)].MemberName);
        var other = site.Machines.First(machine => machine != lost);

        await lost.Process.Kill();
        await site.Operator.DoctorFinds("CoordinatorPartitionHasNoLeader");
        await site.Operator.RunUntil(
            async () => (await site.Cluster.Partitions(other)).All(one => one.Id != partition.Id), "partitions", "repair",
            Number(partition), "--force");
        await site.Workload.Check();
        lost.Start();
        await site.Cluster.Serves(lost);
        await Join(site, prefix);
        await site.CreatePartitions();
    }

    /// <summary>Makes the tenants too large for one partition.</summary>
    public static async Task Divide(TestSite site)
    {
        const int Bytes = 400_000;

        // The store compresses its files.
        var archive = new byte[Bytes];
        site.Random.NextBytes(archive);
        foreach (var tenant in "ab")
        {
            await Wait.For(() => site.Workload.Root.KeyValues.PutAsync($"tenants/{tenant}/archive", archive));
        }

        await Wait.While(async () =>
        {
            var run = await site.Operator.Try(
                "partitions", "divide", "tenants/", "--apply", $"--max-bytes={Bytes * 3 / 2}", "--observe=1s");
            return (await site.Cluster.Partitions()).Any(static partition => Prefix(partition).StartsWith('t'))
                ? null
                : $"the tenants are not divided: {run.Output}{run.Errors}";
        });
    }

    public static async Task Join(TestSite site)
    {
        var partitions = await Wait.For(() => site.Cluster.Partitions());
        await Join(site, Prefix(partitions[site.Random.Next(1, partitions.Count)]));
        await site.Workload.Check();
        await site.CreatePartitions();
    }

    /// <summary>Follows the runbook for a full quota.</summary>
    public static async Task Compact(TestSite site)
    {
        await CompactHistory(site);
        await site.Operator.Repeat("defrag", "--cluster");
    }

    public static async Task CompactHistory(TestSite site)
    {
        foreach (var partition in await Wait.For(() => site.Cluster.Partitions()))
        {
            await site.Operator.Repeat("partitions", "compact", Number(partition));
        }
    }

    private static async Task Join(TestSite site, string prefix)
    {
        var partition = (await site.Cluster.FindPartition(prefix))!;
        await site.Operator.RunUntil(
            async () => await site.Cluster.FindPartition(prefix) is null, "partitions", "join", Number(partition));
    }

    private static string Number(Partition partition) => partition.Id.ToString(CultureInfo.InvariantCulture);

    private static string Prefix(Partition partition) => partition.Prefix.ToStringUtf8();
}
