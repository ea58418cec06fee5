using System.Net;
using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Timelines.Serving;

public sealed class TimelineServiceTests
{
    private const string Root = "root:root-secret";
    private const string Ada = "ada:ada-secret";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Readers_need_permission_for_the_name_and_see_who_removed_a_holder()
    {
        await using var node = await GuardedNode.StartAsync();
        var (ada, root) = (await node.SignInAsync("ada"), await node.SignInAsync("root"));
        foreach (var (name, lease, user) in new[] { ("alpha", 1, ada), ("beta", 2, root) })
        {
            await node.Leases.LeaseGrantAsync(new LeaseGrantRequest { ID = lease, TTL = 600 }, user, cancellationToken: Cancelled);
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"{name}/{lease}"), Lease = lease };
            await node.Keys.PutAsync(put, user, cancellationToken: Cancelled);
            await node.Leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease }, root, cancellationToken: Cancelled);
        }

        var entry = (await node.AskAsync("GET", "/v1/timeline?name=alpha", Ada)).Body!["entries"]!.AsArray().Single()!;
        var names = (await node.AskAsync("GET", "/v1/timelines", Ada)).Body!["names"]!.AsArray();

        Assert.Equal(("ada", "removed", "root"), ((string?)entry["user"], (string?)entry["reason"], (string?)entry["removed_by"]));
        Assert.Equal([".cluster", "alpha"], names.Select(static name => (string?)name!["name"]));
        Assert.Equal(HttpStatusCode.Forbidden, (await node.AskAsync("GET", "/v1/timeline?name=beta", Ada)).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.AskAsync("GET", "/v1/timeline?name=.cluster", null)).Status);
        foreach (var query in new[] { "", "name=a&from=soon", "name=a&limit=1001", "name=a&from=2026-01-02&to=2026-01-01" })
        {
            Assert.Equal(HttpStatusCode.BadRequest, (await node.AskAsync("GET", $"/v1/timeline?{query}", Root)).Status);
        }
    }

    [Theory]
    [InlineData("session")]
    [InlineData("delay")]
    [InlineData("campaign")]
    public async Task A_holder_that_gave_up_before_the_cluster_has_expired(string kind)
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await using var client = new CoordinationClient(cluster["n1"].ClientUrl.ToString());
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(10), Cancelled);
        var options = new LockOptions { LockDelay = TimeSpan.FromSeconds(kind == "delay" ? 1 : 0) };
        IAsyncDisposable holder = kind == "campaign"
            ? await new Election(client.Root, "locks/a").CampaignInSessionAsync(session, "web", Cancelled)
            : await new DistributedMutex(client.Root, "locks/a", options).AcquireInSessionAsync(session, Cancelled);

        session.Abandon();
        await holder.DisposeAsync();

        await Eventually.Holds(async () => (await ReadAsync(cluster.Channel("n1"))).Entries is [{ End.Length: > 0 }]);
        Assert.Equal("expired", (await ReadAsync(cluster.Channel("n1"))).Entries[0].Reason);
    }

    [Fact]
    public async Task A_member_without_timelines_says_so()
    {
        await using var node = await GuardedNode.StartAsync(static options => options with { TimelineBytes = 0 });

        var (_, _, body) = await node.AskAsync("GET", "/v1/timeline?name=a", Root);

        Assert.Contains("--timeline-bytes", body!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_timeline_outlasts_a_new_partition_a_compaction_and_all_of_its_first_members()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await using var client = new CoordinationClient(cluster["n1"].ClientUrl.ToString());
        var keys = new EmbeddedNodes.PartitionClient(cluster.Channel("n1"));
        await (await client.Locks.AcquireAsync("a", cancellationToken: Cancelled)).DisposeAsync();
        await keys.PutAsync("locks/a/5", "moved", await keys.GrantAsync(600, id: 5));
        var held = await ReadAsync(cluster.Channel("n1"));

        await keys.CreateAsync("locks/");
        await new Lease.LeaseClient(cluster.Channel("n1")).LeaseRevokeAsync(
            new LeaseRevokeRequest { ID = 5, Reason = "failed", Detail = "no space" }, cancellationToken: Cancelled);
        var ended = await ReadAsync(cluster.Channel("n1"));
        Assert.Equal(["failed: no space", "released"], ended.Entries.Select(static entry => entry.Description));
        Assert.Equal(held.Entries[0].Start, ended.Entries[0].Start);

        await client.KeyValues.CompactAsync((await keys.PutAsync("k")).Header.Revision, cancellationToken: Cancelled);
        await cluster.JoinAsync("n2", asked: "n1");
        var file = Path.Combine(cluster.GetDataDirectory("n2"), "timeline");
        await Eventually.Holds(() => File.Exists(file) && File.ReadAllText(file).Contains("no space", StringComparison.Ordinal));
        await cluster.StopAsync("n1");

        var copied = await ReadAsync(cluster.Channel("n2"));
        Assert.Equal(ended.Entries, copied.Entries);
        Assert.Equal(["n1"], copied.MissingMembers);
    }

    private static async Task<GetTimelineResponse> ReadAsync(ChannelBase channel) =>
        await new Protocol.V1.Timelines.TimelinesClient(channel).GetTimelineAsync(new() { Name = "locks/a" }, cancellationToken: Cancelled);
}
