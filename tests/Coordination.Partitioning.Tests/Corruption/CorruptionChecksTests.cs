using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Corruption;
using Coordination.Protocol.Etcd;
using Coordination.Server;
using Coordination.Storage.State;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Partitioning.Tests.Corruption;

/// <summary>Tests the comparison of the members' data.</summary>
[Trait("Tier", "System")]
public sealed class CorruptionChecksTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Member_whose_data_were_changed_on_disk_is_found_and_equal_ones_raise_no_alarm()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        cluster.Configure = static options => options with { CorruptCheckInterval = Interval, CompactHashCheckInterval = Interval };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        await WriteDuringChecksAsync(cluster);
        Assert.Empty(await ReadAlarmsAsync(cluster));

        var damaged = cluster["n3"].MemberId;
        var url = cluster["n3"].ClientUrl;
        await FlushAsync(cluster, "n3");
        await cluster.StopAsync("n3");
        using (var store = RocksDbStateStore.Open(Path.Combine(cluster.GetDataDirectory("n3"), "state", "0"), new StateStoreOptions()))
        {
            StoreDamage.ChangeLastValue(store);
        }

        cluster.Configure = static options => options with { InitialCorruptCheck = true };
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n3"));
        Assert.StartsWith("The data of this member differ from the data of other members", refusal.Message, StringComparison.Ordinal);

        // With another URL, it could not publish it and so not start, because the alarm blocks this write.
        cluster.Configure = options => options with { ListenClientUrls = [url], AdvertiseClientUrls = [url] };
        await cluster.StartAsync("n3");
        await Eventually.Holds(async () => (await ReadAlarmsAsync(cluster)).Count > 0);
        Assert.Equal([new AlarmMember { MemberID = damaged, Alarm = AlarmType.Corrupt }], await ReadAlarmsAsync(cluster));
        var corrupt = await Assert.ThrowsAsync<RpcException>(() => PutAsync(cluster, 0));
        Assert.Equal("etcdserver: corrupt cluster", corrupt.Status.Detail);
    }

    [Fact]
    public void Majority_decides_whose_data_are_damaged()
    {
        Assert.Equal([3ul], FindDamaged(1, (1, 5), (2, 5), (3, 6)));
        Assert.Equal([1ul], FindDamaged(1, (1, 6), (2, 5), (3, 5)));
        Assert.Empty(FindDamaged(1, (1, 5), (2, 5), (3, 5)));

        // Only two of three respond, or all differ. The data of the leader, which compares them, count as correct.
        Assert.Equal([2ul], FindDamaged(1, (1, 5), (2, 6)));
        Assert.Equal([2ul, 3ul], FindDamaged(1, (1, 5), (2, 6), (3, 7)));
    }

    [Fact]
    public void Hashes_after_different_compactions_are_not_compared()
    {
        var comparison = new HistoryComparison(9, 2, new HistoryDigest(1, 3, 5), [new HistoryDigest(2, 4, 6)]);

        Assert.Empty(comparison.Damaged);
        Assert.False(comparison.IsOwnDoubtful);
        Assert.False(comparison.IsComplete);
    }

    private static IEnumerable<ulong> FindDamaged(ulong self, params (ulong Member, uint Hash)[] members)
    {
        HistoryDigest[] digests = [.. members.Select(static member => new HistoryDigest(member.Member, 3, member.Hash))];
        return new HistoryComparison(
            9, 3, digests.Single(digest => digest.Member == self), [.. digests.Where(digest => digest.Member != self)])
            .Damaged.Select(static digest => digest.Member);
    }

    /// <summary>Puts and compacts while a member joins, and until several checks have compared all members.</summary>
    private static async Task WriteDuringChecksAsync(EmbeddedCluster cluster)
    {
        var puts = 0;
        Task joining = cluster.JoinAsync("n4", "n1");
        while (!joining.IsCompleted)
        {
            await PutAndCompactAsync(cluster, puts++);
        }

        await joining;
        var expected = CountChecks(cluster) + 5;
        while (CountChecks(cluster) < expected)
        {
            await PutAndCompactAsync(cluster, puts++);
        }
    }

    private static async Task PutAndCompactAsync(EmbeddedCluster cluster, int number)
    {
        var revision = (await PutAsync(cluster, number)).Header.Revision;
        if (number % 100 == 99)
        {
            var compaction = new CompactionRequest { Revision = revision - 10 };
            await new KV.KVClient(cluster.Channel("n1")).CompactAsync(compaction, cancellationToken: Token);
        }
    }

    private static long CountChecks(EmbeddedCluster cluster) =>
        cluster.Nodes.Sum(static node => node.Services.GetRequiredService<CorruptionChecks>().CompletedCount);

    private static async Task<PutResponse> PutAsync(EmbeddedCluster cluster, int number) =>
        await new KV.KVClient(cluster.Channel("n1")).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8($"k{number % 20}"), Value = ByteString.CopyFromUtf8($"v{number}") },
            cancellationToken: Token);

    private static async Task<IReadOnlyList<AlarmMember>> ReadAlarmsAsync(EmbeddedCluster cluster) =>
        (await new Maintenance.MaintenanceClient(cluster.Channel("n1")).AlarmAsync(new AlarmRequest(), cancellationToken: Token)).Alarms;

    /// <summary>Lets a member apply and store everything, so that it does not repair its files from the log.</summary>
    private static async Task FlushAsync(EmbeddedCluster cluster, string name)
    {
        var maintenance = new Maintenance.MaintenanceClient(cluster.Channel(name));
        await maintenance.HashKVAsync(new HashKVRequest(), cancellationToken: Token);
        await maintenance.DefragmentAsync(new DefragmentRequest(), cancellationToken: Token);
    }
}
