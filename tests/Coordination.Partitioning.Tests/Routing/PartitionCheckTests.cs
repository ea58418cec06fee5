using Coordination.Api.Administration.Conflicts;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using static Coordination.EmbeddedNodes.PartitionClient;

namespace Coordination.Partitioning.Tests.Routing;

/// <summary>What a new partition would break, and compactions of clients, whichever member the clients use.</summary>
[Trait("Tier", "System")]
public sealed class PartitionCheckTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_finds_the_conflicts_of_all_members_and_only_real_ones()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await Eventually.Holds(async () => (await new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1"))
            .MemberListAsync(new MemberListRequest(), cancellationToken: Token)).Members.All(static member => member.ClientURLs.Count > 0));
        var client = new PartitionClient(cluster.Channel("n2"));
        await client.TxnAsync(Put("txn/a"), Put("txn/m/1"), Put("txn/z"));
        await client.DeleteAsync("deleted/", "deleted0");
        await client.RangeAsync("paged/b", "paged0", revision: 1);
        await client.RangeAsync("\0", "\0");
        await client.RangeAsync("unwatched");
        await client.PutAsync("document");
        await client.RangeAsync("document");
        await client.RangeAsync("probed");
        await client.PutAsync("compact_rev_key");
        using var watcher = new WatchCaller(cluster.Channel("n3"));
        await watcher.CreateAsync("probed/", "probed0");
        await watcher.CreateAsync("document/", "document0");
        var watch = await watcher.CreateAsync("watched/", "watched0");
        using var kubernetes = await Watch(cluster, new() { Key = Bytes("/k/pods/"), RangeEnd = Bytes("/k/pods0"), PrevKv = true }, []);
        using var backup = await Watch(cluster, new() { Key = Bytes("\0"), RangeEnd = Bytes("\0") },
            new() { { "knows-partitions", "true" } });

        foreach (var (prefix, conflicts) in ((string, string)[])[
            ("txn/m/", "Request n2"), ("txn/b", ""), ("txn/", ""), ("deleted/a/", "Request n2"), ("deleted/", ""),
            ("paged/c/", "Request n2"), ("paged/a/", ""), ("watched/a/", "Watch n3"), ("watched/", ""), ("watch", ""),
            ("probed/", "RevisionRead "), ("probed", ""), ("/k/pods/", "RevisionRead "), ("unwatched/", ""), ("document/", "")])
        {
            string? found = null;
            await Eventually.Holds(async () => (found = await Check(cluster, prefix)) is not null);
            Assert.Equal((prefix, conflicts), (prefix, found));
        }

        await watcher.CancelAsync(watch.WatchId);
        await watcher.NextAsync();
        await Eventually.Equal("", () => Check(cluster, "watched/a/"));

        // The deletion fails from now on, regardless of further partitions.
        await client.CreateAsync("deleted/a/");
        await Eventually.Equal("", () => Check(cluster, "deleted/b/"));
    }

    [Fact]
    public async Task A_compaction_reaches_a_partition_of_which_its_member_has_no_replica()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var partition = await new PartitionClient(cluster.Channel("n1")).CreateAsync("b/", replicas: 1);
        var channel = cluster.Channel(cluster.Names.First(name => name != partition.Replicas[0].MemberName));
        var client = new PartitionClient(channel);
        var old = (await client.PutAsync("b/1")).Header.Revision;
        await client.PutAsync("b/1");

        await Eventually.Holds(async () =>
        {
            var compaction = new CompactionRequest { Revision = (await client.PutAsync("a")).Header.Revision };
            await new KV.KVClient(channel).CompactAsync(compaction, cancellationToken: Token);
            return await Record.ExceptionAsync(() => client.RangeAsync("b/1", revision: old))
                is RpcException { StatusCode: StatusCode.OutOfRange };
        });
    }

    [Fact]
    public void A_rare_request_is_remembered_for_ten_minutes_beside_many_others()
    {
        var time = new FakeTimeProvider();
        var recent = new RecentRequests(time);
        for (var folder = 0; folder < 8; folder++)
        {
            recent.Add(new DeleteRangeRequest { Key = Bytes($"rare{folder}/a"), RangeEnd = Bytes($"rare{folder}/z") });
        }

        for (var i = 0; i < 50_000; i++)
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            recent.Add(new RangeRequest { Key = Bytes($"cache/{i}") });
        }

        // Folders share their places by chance.
        Assert.InRange(recent.All.Count(static request => request.Kind == SeenKind.Deletion), 5, 8);
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal([SeenKind.KeyRead], recent.All.Select(static request => request.Kind).Distinct());
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static async Task<IDisposable> Watch(EmbeddedCluster cluster, WatchCreateRequest creation, Metadata headers)
    {
        var call = new Watch.WatchClient(cluster.Channel("n3")).Watch(headers, cancellationToken: Token);
        creation.ProgressNotify = true;
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = creation }, Token);
        Assert.True(await call.ResponseStream.MoveNext(Token));
        return call;
    }

    /// <summary>Returns the conflicts in words; null if a member has not responded.</summary>
    private static async Task<string?> Check(EmbeddedCluster cluster, string prefix)
    {
        var found = await new Partitions.PartitionsClient(cluster.Channel("n1"))
            .CheckPartitionAsync(new CheckPartitionRequest { Prefix = Bytes(prefix) }, cancellationToken: Token);
        return found.UncheckedMembers.Count > 0
            ? null
            : string.Join(", ", found.Conflicts.Select(static conflict => $"{conflict.Kind} {conflict.MemberName}"));
    }
}
