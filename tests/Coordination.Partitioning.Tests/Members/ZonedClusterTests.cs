using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>Tests voters, replicas and leaders of seven members in three zones.</summary>
[Trait("Tier", "System")]
public sealed class ZonedClusterTests
{
    private const string Zones = "aaabbcc";

    private readonly NodeClock _clock = new();
    private EmbeddedCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEnumerable<PartitionReplica> Homes => _cluster.Nodes.Select(static node => node.Foundation.Store.Default);

    private PartitionReplica? Leader => Homes.FirstOrDefault(static replica => replica.IsLeader);

    private ReplicaMembers? Group => Leader?.GetMembers() is { IsCommitted: true, IsJoint: false } group ? group : null;

    [Fact]
    public async Task Five_members_vote_in_partition_0_while_there_are_other_partitions()
    {
        await using var realTime = _clock.FollowRealTime();
        await using var cluster = _cluster = await EmbeddedCluster.StartSteadyAsync(
            Zones.Length, options => _clock.Configure(options) with { Zone = $"{Zones[options.Name[1] - '1']}", LeaderZone = "c" });
        var names = cluster.Names.ToDictionary(name => cluster[name].MemberId);
        var client = new PartitionClient(cluster.Channel("n6"));

        // Without other partitions, all members vote.
        await UntilAsync(() => Leader is { } leader && ZonesOf(leader.Id) == "c");
        await UntilVotersAsync("aaabbcc");

        // They also do while one of them runs an earlier release.
        await Release.PublishAsync(cluster["n6"], features: 7, cluster["n1"].MemberId);
        var partition = await client.CreateAsync("app/");
        await UntilSpreadAsync();
        await WaitAsync(TimeSpan.FromSeconds(8));
        Assert.Equal(7, Group?.Voters.Count);

        await Release.PublishAsync(cluster["n6"], features: 8, cluster["n1"].MemberId);
        await UntilVotersAsync("aabcc", "abbcc");
        await AssertOrdinaryAsync(names[Group!.Learners[0]]);

        // A connected member replaces a voter that is down.
        var down = Group.Voters.First(voter => ZonesOf(voter) == "a");
        await cluster.StopAsync(names[down]);
        await UntilAsync(() => Group is { Voters.Count: 5 } group && !group.Voters.Contains(down));
        await cluster.StartAsync(names[down]);

        // etcd's tools can make any member the leader. The leadership returns to its zone, but not to members that are stopping.
        SetStopping(true);
        await new Maintenance.MaintenanceClient(cluster.Channel(names[Leader!.Id]))
            .MoveLeaderAsync(new MoveLeaderRequest { TargetID = down }, cancellationToken: Token);
        await WaitAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(down, Leader?.Id);
        SetStopping(false);
        await UntilAsync(() => Group is { Voters.Count: 5 } && Leader is { } leader && ZonesOf(leader.Id) == "c");

        // The successor of a removed voter does not wait for the next plan.
        var removed = Group.Voters.First(voter => ZonesOf(voter) == "a");
        await cluster.RemoveAsync(names[removed], asked: "n6");
        Assert.Equal(5, cluster["n6"].Foundation.Members.All.Count(static member => !member.IsNonVoting));
        await cluster.ForgetAsync(names[removed]);
        await UntilVotersAsync("aabcc", "abbcc");

        await UntilSpreadAsync(without: removed);
        await client.DropAsync(partition.Id);
        await UntilVotersAsync("aabbcc");

        string ZonesOf(params IEnumerable<ulong> members) => string.Concat(members.Select(id => Zones[names[id][1] - '1']).Order());

        void SetStopping(bool isStopping) =>
            cluster["n6"].Foundation.Silo.Hosting.IsStopping = cluster["n7"].Foundation.Silo.Hosting.IsStopping = isStopping;

        Task UntilSpreadAsync(ulong without = 0) => UntilAsync(
            () => cluster["n6"].Foundation.Partitions.Current.All is [_, { IsChanging: false, Replicas: var replicas }]
                && !replicas.Contains(without) && ZonesOf(replicas) == "abc" && ZonesOf(replicas[0]) == "c");

        Task UntilVotersAsync(params string[] zones) => UntilAsync(() => Group is { } group && zones.Contains(ZonesOf(group.Voters)));
    }

    /// <summary>Checks that a member without a vote serves requests, and that only our extension of the API shows a difference.</summary>
    private async Task AssertOrdinaryAsync(string name)
    {
        var channel = _cluster.Channel(name);
        var client = new PartitionClient(channel);
        var lease = await client.GrantAsync(ttl: 600);
        await client.PutAsync("key", lease: lease);
        Assert.Equal("key", await client.KeysAsync("k", "l"));
        await client.RevokeAsync(lease);

        var list = await new Protocol.Etcd.Cluster.ClusterClient(channel)
            .MemberListAsync(new MemberListRequest { Linearizable = true }, cancellationToken: Token);
        Assert.DoesNotContain(list.Members, static member => member.IsLearner);
        Assert.Equal(Group!.Learners, list.Members.Where(static member => member.IsNonVoting).Select(static member => member.ID));
        Assert.False((await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), cancellationToken: Token)).IsLearner);

        using var http = new HttpClient { BaseAddress = _cluster[name].ClientUrl };
        Assert.Equal("ok", (await http.GetStringAsync(new Uri("/readyz", UriKind.Relative), Token)).Trim());
        var metrics = await http.GetStringAsync(new Uri("/metrics", UriKind.Relative), Token);
        Assert.Contains("\netcd_server_is_learner 0\n", metrics, StringComparison.Ordinal);
    }

    private Task WaitAsync(TimeSpan time)
    {
        var end = _clock.GetUtcNow() + time;
        return UntilAsync(() => _clock.GetUtcNow() >= end);
    }

    /// <summary>Hurries the time. It waits only for the replicas of partition 0, because others can be deleted meanwhile.</summary>
    private Task UntilAsync(Func<bool> holds) => Eventually.Holds(
        async () =>
        {
            await _clock.PassAsync(NodeClock.Tick, Homes);
            return holds();
        },
        options: new WaitOptions { Pause = TimeSpan.FromMilliseconds(5) });
}
