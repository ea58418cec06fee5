using Coordination.Processes.Languages;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Restores and changes of partitions both skip revisions. Only a restore can bring back a key that a lease had before.</summary>
[Trait("Tier", "System")]
public sealed class RevisionLeapTests
{
    private static readonly WaitOptions Busy = WaitOptions.Despite<RpcException>(static busy => busy.StatusCode == StatusCode.Unavailable);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Locks_outlive_the_forced_drop_of_another_partition()
    {
        await ClientPackages.PrepareAsync();
        await using var servers = await ServerCluster.Start(ServerKind.Coordinator, size: 3, Cancelled);
        using var first = new Client.Endpoint(new Uri(servers.Url), new CoordinationClientOptions());
        var partition = await CreatePartitionAsync(new Partitions.PartitionsClient(first.Calls));
        var lost = partition.Replicas[0].MemberName[^1] - '0';
        var url = servers.Urls[(lost + 1) % 3];
        using var remaining = new Client.Endpoint(new Uri(url), new CoordinationClientOptions());
        var drop = new DropPartitionRequest { PartitionId = partition.Id, Force = true };
        await servers.Kill(lost, Cancelled);

        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([url]), async workers =>
        {
            var holds = await Task.WhenAll(workers.Select(HoldWithReusedLeaseAsync));
            await Eventually.Succeeds(
                async () => await new Partitions.PartitionsClient(remaining.Calls).DropPartitionAsync(drop, cancellationToken: Cancelled),
                Busy);

            var areHeld = await Task.WhenAll(workers.Zip(holds, SurvivesRenewalAsync));

            Assert.Equal([true, true, true], areHeld);
        });
    }

    [Fact]
    public async Task Locks_with_a_reused_lease_are_lost_when_the_store_continues_from_older_data()
    {
        await ClientPackages.PrepareAsync();
        string[] flags = [];
        await using var server = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => flags };
        await server.StartAll(Cancelled);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings(server.Urls, Ttl: 30), async workers =>
        {
            var holds = await Task.WhenAll(workers.Select(HoldWithReusedLeaseAsync));
            await server.Kill(0, Cancelled);
            flags = ["--force-new-cluster", "--raise-revisions"];
            await server.Restart(0, Cancelled);

            var areHeld = await Task.WhenAll(workers.Zip(holds, SurvivesRenewalAsync));

            Assert.Equal([false, false, false], areHeld);
        });
    }

    /// <summary>Creates a partition. On a busy machine, that outlasts its request and continues in the background.</summary>
    private static async Task<Partition> CreatePartitionAsync(Partitions.PartitionsClient partitions)
    {
        var request = new CreatePartitionRequest { Prefix = ByteString.CopyFromUtf8("lost/"), ReplicaCount = 1 };
        try
        {
            return (await partitions.CreatePartitionAsync(request, cancellationToken: Cancelled)).Partition;
        }
        catch (RpcException slow) when (slow.Status.Detail.Contains("goes on by itself", StringComparison.Ordinal))
        {
            var all = await Eventually.Returns(
                () => partitions.ListPartitionsAsync(new(), cancellationToken: Cancelled).ResponseAsync,
                all => all.Partitions.Any(one => one.Prefix == request.Prefix && one.Stage == Stage.Serving),
                options: Busy);
            return all.Partitions.Single(one => one.Prefix == request.Prefix);
        }
    }

    private static async Task<string> HoldWithReusedLeaseAsync(Worker worker)
    {
        await worker.DoAsync("release", (await worker.HoldAsync($"{worker}")).Id);
        var (id, _) = await worker.HoldAsync($"{worker}");
        Assert.True(await SurvivesRenewalAsync(worker, id));
        return id;
    }

    /// <summary>Waits for the next renewal, which raises the remaining time or ends the lock.</summary>
    private static async Task<bool> SurvivesRenewalAsync(Worker worker, string id)
    {
        var (before, remaining) = (0, await worker.GetRemainingAsync(id));
        await Eventually.Holds(async () =>
        {
            (before, remaining) = (remaining, await worker.GetRemainingAsync(id));
            return remaining == 0 || remaining > before;
        });
        return remaining > 0;
    }
}
