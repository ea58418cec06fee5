using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Metadata;
using Coordination.Server;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>Tests clusters with a witness (<c>--witness</c>).</summary>
[Trait("Tier", "System")]
public sealed class WitnessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task New_cluster_with_a_witness_continues_without_one_of_the_other_members()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        cluster.Configure = static options => options with { Witness = "n3" };
        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"));
        cluster.Configure = static options => options;
        var refused = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n3"));
        Assert.Contains("the same --witness", refused.Message, StringComparison.Ordinal);
        cluster.Configure = static options => options with { Witness = "n3" };
        await cluster.StartAsync("n3");

        var partition = await new PartitionClient(cluster.Channel("n1")).CreateAsync("p/");
        await PutAsync(cluster, "n1", "a");
        await PutAsync(cluster, "n2", "p/a");

        var witness = cluster["n3"].MemberId;
        Assert.DoesNotContain(witness, partition.Replicas.Select(static replica => replica.MemberId));
        await UntilWitnessAsync(cluster, partition.Id, witness);
        Assert.Equal(witness, partition.WitnessId);
        Assert.All(cluster["n3"].Foundation.Store.Partitions, static replica => Assert.Equal(0, replica.View.KeyCount));
        await AssertWitnessAsync(cluster);

        var leader = cluster["n1"].Foundation.Store.Default.IsLeader ? "n1" : "n2";
        var rest = leader == "n1" ? "n2" : "n1";
        await cluster.StopAsync(leader);
        await Task.WhenAll(cluster.UntilLeaderAsync(), cluster.UntilLeaderAsync(partition.Id));
        await PutAsync(cluster, rest, "b");
        await PutAsync(cluster, rest, "p/b");
    }

    [Fact]
    public async Task Witness_joins_two_members_and_their_partitions_and_is_no_copy()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 2);
        var partition = await new PartitionClient(cluster.Channel("n1")).CreateAsync("p/");
        cluster.Configure = static options => options with { Witness = "n3" };

        var witness = await cluster.JoinAsync("n3", "n1");

        await UntilWitnessAsync(cluster, 0, witness);
        await UntilWitnessAsync(cluster, partition.Id, witness);
        await Eventually.Holds(() => cluster["n1"].Foundation.Partitions.Current.Find(partition.Id) is { IsChanging: false });
        await cluster.StopAsync("n2");
        await Task.WhenAll(cluster.UntilLeaderAsync(), cluster.UntilLeaderAsync(partition.Id));
        await PutAsync(cluster, "n1", "a");
        await PutAsync(cluster, "n1", "p/a");
        var members = new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1"));
        var list = await members.MemberListAsync(new MemberListRequest(), cancellationToken: Token);
        var lost = list.Members.Single(static member => member.Name == "n2").ID;
        await members.MemberRemoveAsync(new MemberRemoveRequest { ID = lost }, cancellationToken: Token);
        var last = await Assert.ThrowsAsync<RpcException>(() => members.MemberRemoveAsync(
            new MemberRemoveRequest { ID = cluster["n1"].MemberId }, cancellationToken: Token).ResponseAsync);
        Assert.Contains("the witness has none", last.Status.Detail, StringComparison.Ordinal);
        await PutAsync(cluster, "n1", "b");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_only_member_with_the_last_writes_of_a_partition_is_not_removed()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Configure = static options => options with
        {
            Witness = "n3",
            Replicas = options.Replicas with { WitnessLogBytesMax = 2 << 20, FlushBytes = 1 << 20 },
        };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        var partition = await new PartitionClient(cluster.Channel("n1")).CreateAsync("p/");
        await UntilWitnessAsync(cluster, partition.Id, cluster["n3"].MemberId);
        await cluster.StopAsync("n2");
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("p/a"), Value = ByteString.CopyFrom(new byte[1 << 20]) };
        for (var i = 0; i < 16; i++)
        {
            await Eventually.Succeeds(
                () => new KV.KVClient(cluster.Channel("n1")).PutAsync(put, cancellationToken: Token).ResponseAsync,
                WaitOptions.Despite<RpcException>());
        }

        var removal = new MemberRemoveRequest { ID = cluster["n1"].MemberId };
        await cluster.StopAsync("n1");
        await cluster.StartAsync("n2");
        await PutAsync(cluster, "n2", "a");

        var members = new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n2"));
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => members.MemberRemoveAsync(removal, cancellationToken: Token).ResponseAsync);
        Assert.Contains("lose their majority", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Witness_is_refused_while_a_member_runs_an_earlier_release()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        var metadata = cluster["n1"].Foundation.Store.Default.Metadata;
        await metadata.TryWriteAsync([MemberRows.WriteFeatures(cluster["n1"].MemberId, 2)]);
        cluster.Configure = static options => options with { Witness = "n2" };

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.JoinAsync("n2", "n1"));

        Assert.Contains("member n1 runs a release without witnesses", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(cluster["n1"].Foundation.Store.Default.GetMembers().Witnesses);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Fourth_voter_joins_a_witness_when_all_members_support_it_and_then_two_can_fail()
    {
        var clock = new NodeClock();
        await using var cluster = EmbeddedCluster.NotStarted(members: 4);
        cluster.Use(clock);
        cluster.IsSteady = true;
        cluster.Configure = static options => options with { Witness = "n3", StrictMemberChecks = false };
        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"), cluster.StartAsync("n3"), cluster.StartAsync("n4"));
        var metadata = cluster["n1"].Foundation.Store.Default.Metadata;
        var older = cluster["n2"].MemberId;
        var features = MemberRows.FindFeatures(cluster["n2"].Foundation.Store.Default.Metadata.Current, older);
        await metadata.TryWriteAsync([MemberRows.WriteFeatures(older, 8)]);

        var addition = new MemberAddRequest { PeerURLs = { cluster["n1"].ClientUrl.GetLeftPart(UriPartial.Authority) } };
        var refusal = await Assert.ThrowsAsync<RpcException>(() => new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1"))
            .MemberAddAsync(addition, cancellationToken: Token).ResponseAsync);
        Assert.Contains("member n2 runs a release that allows only 3 voters", refusal.Status.Detail, StringComparison.Ordinal);

        await metadata.TryWriteAsync([MemberRows.WriteFeatures(older, features)]);
        cluster.Configure = static options => options;
        await cluster.JoinAsync("n5", "n1");
        await Eventually.Holds(() => cluster["n5"].Foundation.Store.Default.GetMembers() is { IsCommitted: true, Voters.Count: 5 });
        await Task.WhenAll(cluster.StopAsync("n1"), cluster.StopAsync("n2"));
        await clock.HurryAsync(cluster, cluster.UntilLeaderAsync());
        await PutAsync(cluster, "n5", "a");
    }

    /// <summary>Checks what the witness n3 serves.</summary>
    private static async Task AssertWitnessAsync(EmbeddedCluster cluster)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => PutAsync(cluster, "n3", "a"));
        Assert.Equal(StatusCode.Unavailable, refusal.StatusCode);
        Assert.Contains("use the endpoints of the other members: n", refusal.Status.Detail, StringComparison.Ordinal);

        using var watch =
            new Watch.WatchClient(cluster.Channel("n3")).Watch(cancellationToken: Token);
        var creation = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") };
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = creation }, Token);
        Assert.True(await watch.ResponseStream.MoveNext(Token));
        Assert.True(watch.ResponseStream.Current.Canceled);
        Assert.Contains("this member is a witness", watch.ResponseStream.Current.CancelReason, StringComparison.Ordinal);

        var maintenance = new Maintenance.MaintenanceClient(cluster.Channel("n3"));
        Assert.NotEqual(0UL, (await maintenance.StatusAsync(new StatusRequest(), cancellationToken: Token)).Leader);
        var members = new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n3"));
        var list = await members.MemberListAsync(new MemberListRequest { Linearizable = true }, cancellationToken: Token);
        Assert.Equal(["n3"], list.Members.Where(static member => member.IsWitness).Select(static member => member.Name));
        Assert.Equal(["n3"], list.Members.Where(static member => member.ClientURLs.Count == 0).Select(static member => member.Name));
        Assert.Equal(["n3"], list.Members.Where(static member => member.StatusURLs.Count == 1).Select(static member => member.Name));

        using var http = new HttpClient();
        var url = cluster["n3"].ClientUrl;
        var metrics = await http.GetStringAsync(new Uri(url, "/metrics"), Token);
        Assert.Contains("\ncoordination_is_witness 1\n", metrics, StringComparison.Ordinal);
        var health = await http.GetStringAsync(new Uri(url, "/health"), Token);
        Assert.Contains("\"health\":\"true\"", health, StringComparison.Ordinal);
    }

    private static Task UntilWitnessAsync(EmbeddedCluster cluster, uint partition, ulong witness) => Eventually.Holds(
        () => cluster["n1"].Foundation.Store.Find(partition)?.GetMembers() is { IsCommitted: true, IsJoint: false } group
            && group.Voters.Contains(witness) && group.Witnesses.Contains(witness));

    private static async Task PutAsync(EmbeddedCluster cluster, string asked, string key)
    {
        var request = new PutRequest { Key = ByteString.CopyFromUtf8(key) };
        await new KV.KVClient(cluster.Channel(asked)).PutAsync(request, deadline: DateTime.UtcNow.AddSeconds(60), cancellationToken: Token);
    }
}
