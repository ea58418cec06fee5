using System.Text.RegularExpressions;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Members;
using Google.Protobuf;

namespace Coordination.Partitioning.Tests.Members;

/// <summary>Tests the replacement of lost members by learners (<c>--replace-members-after</c>).</summary>
public sealed class MemberReplacementTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Tier", "System")]
    public async Task Learner_replaces_a_member_that_does_not_come_back()
    {
        var clock = new NodeClock();
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Use(clock);
        cluster.ReplaceMembersAfter = TimeSpan.FromSeconds(10);
        await Task.WhenAll(cluster.Names.ToArray().Select(cluster.StartAsync));
        var standby = await cluster.JoinAsync("n4", "n1", isLearner: true);
        var lost = cluster["n3"].MemberId;

        await cluster.StopAsync("n3");
        await clock.HurryAsync(
            cluster,
            () => cluster["n1"].Foundation.Store.Default.GetMembers() is { IsCommitted: true } group
                && group.Voters.Contains(standby) && !group.Voters.Contains(lost));
        await cluster.UntilLeaderAsync();
        await new KV.KVClient(cluster.Channel("n4")).PutAsync(new PutRequest { Key = ByteString.CopyFrom(1) }, cancellationToken: Token);

        var list = await new Protocol.Etcd.Cluster.ClusterClient(cluster.Channel("n1"))
            .MemberListAsync(new MemberListRequest { Linearizable = true }, cancellationToken: Token);
        Assert.Equal(["n1", "n2", "n4"], list.Members.Select(static member => member.Name).Order(StringComparer.Ordinal));
        await Assert.ThrowsAsync<MemberRemovedException>(() => cluster.StartAsync("n3"));
        Assert.Equal(1, await CountReplacedAsync(cluster));
    }

    /// <summary>Voters are capitals, learners are small letters. The map has a partition with replicas on some of them.</summary>
    [Theory]
    [InlineData("ABCd", "ABd", "", "C>d")]
    [InlineData("ABCDEf", "ABCf", "", "D>f")]
    [InlineData("ABCd", "AB", "", null)]
    [InlineData("ABC", "AB", "", null)]
    [InlineData("ABCd", "ABCd", "", null)]
    [InlineData("ABCd", "Ad", "", null)]
    [InlineData("ABCd", "ABd", "ABC", "C>d")]
    [InlineData("ABCd", "ABd", "C", null)]
    [InlineData("ABCDEf", "ABCf", "ADE", null)]
    public void Member_is_replaced_only_if_that_is_safe(string members, string present, string replicas, string? expected)
    {
        ClusterMember[] all =
        [
            .. members.Select(static name => new ClusterMember(name, $"{name}", [], ["http://localhost:1"], char.IsLower(name))),
        ];
        var group = new ReplicaMembers
        {
            Voters = [.. all.Where(static member => !member.IsLearner).Select(static member => member.Id)],
            OutgoingVoters = [],
            Learners = [.. all.Where(static member => member.IsLearner).Select(static member => member.Id)],
            IsCommitted = true,
            CommitIndex = 10,
            Progress = [.. all.Select(member => new MemberProgress(member.Id, 10, present.Contains(member.Name[0]), member.IsLearner))],
        };
        PartitionEntry[] partitions =
        [
            new() { Id = 0, Prefix = [], Replicas = group.Voters, Stage = PartitionStage.Serving },
            .. replicas.Length == 0 ? [] : (PartitionEntry[])
            [
                new() { Id = 1, Prefix = [1], Replicas = [.. replicas.Select(static name => (ulong)name)], Stage = PartitionStage.Serving },
            ],
        ];

        var plan = ReplacementPlan.Find(
            all, group, PartitionMap.Of(1, partitions, 2, 1), members.Except(present).Select(static name => (ulong)name).ToHashSet(),
            present.Select(static name => (ulong)name).ToHashSet());

        Assert.Equal(expected, plan is null ? null : $"{plan.Lost.Name}>{plan.Standby.Name}");
    }

    [Theory]
    [InlineData("AB", true)]
    [InlineData("B", false)]
    [InlineData("A", false)]
    public void Witness_of_a_partition_is_a_vote_and_no_copy(string replicas, bool isPossible)
    {
        ClusterMember[] all = [.. "ABWd".Select(static name => new ClusterMember(name, $"{name}", [], ["http://localhost:1"], name == 'd')
        {
            IsWitness = name == 'W',
        })];
        var group = new ReplicaMembers
        {
            Voters = ['A', 'B', 'W'],
            OutgoingVoters = [],
            Learners = ['d'],
            Witnesses = ['W'],
            IsCommitted = true,
            CommitIndex = 10,
            Progress = [new MemberProgress('d', 10, IsRecentlyActive: true, IsLearner: true)],
        };
        var partition = new PartitionEntry
        {
            Id = 1,
            Prefix = [1],
            Replicas = [.. replicas.Select(static name => (ulong)name)],
            Witness = 'W',
            Stage = PartitionStage.Serving,
        };
        var map = PartitionMap.Of(
            1, [new PartitionEntry { Id = 0, Prefix = [], Replicas = ['A', 'B'], Stage = PartitionStage.Serving }, partition]);

        var plan = ReplacementPlan.Find(
            all, group, map, new HashSet<ulong> { replicas[0] },
            all.Select(static member => member.Id).Where(member => member != replicas[0]).ToHashSet());

        Assert.Equal(isPossible, plan is not null);
    }

    /// <summary>The first member is lost. W is a witness, small letters are learners, and each member has a digit for its zone.</summary>
    [Theory]
    [InlineData("ABCde", "12321", "e")]
    [InlineData("ABCde", "12341", "e")]
    [InlineData("ABCd", "1234", "d")]
    [InlineData("ABCd", "1232", null)]
    [InlineData("ABCd", "1122", "d")]
    [InlineData("ABCDWe", "112231", "e")]
    [InlineData("ABCDWe", "112232", null)]
    [InlineData("ABCDWe", "112233", null)]
    [InlineData("WABd", "3123", null)]
    [InlineData("WABd", "    ", null)]
    public void Replacement_keeps_the_spread_over_zones_and_the_witness(string members, string zones, string? standby)
    {
        var all = members.Zip(zones, static (name, zone) => new ClusterMember(name, $"{name}", [], ["http://localhost:1"])
        {
            IsLearner = char.IsLower(name),
            IsWitness = name == 'W',
            Zone = $"{zone}".Trim(),
        }).ToList();
        var group = new ReplicaMembers
        {
            Voters = [.. all.Where(static member => member.IsVoter).Select(static member => member.Id)],
            OutgoingVoters = [],
            Learners = [.. all.Where(static member => member.IsLearner).Select(static member => member.Id)],
            IsCommitted = true,
            CommitIndex = 10,
            Progress = [.. all.Select(static member => new MemberProgress(member.Id, 10, IsRecentlyActive: true, member.IsLearner))],
        };
        var map = PartitionMap.Of(1, [new PartitionEntry { Id = 0, Prefix = [], Replicas = group.Voters, Stage = PartitionStage.Serving }]);

        var plan = ReplacementPlan.Find(
            all, group, map, new HashSet<ulong> { members[0] }, all.Skip(1).Select(static member => member.Id).ToHashSet());

        Assert.Equal(standby, plan?.Standby.Name);
    }

    private static async Task<int> CountReplacedAsync(EmbeddedCluster cluster)
    {
        using var http = new HttpClient();
        var count = 0;
        foreach (var node in cluster.Nodes)
        {
            var metrics = await http.GetStringAsync(new Uri(node.ClientUrl, "/metrics"), Token);
            count += int.Parse(
                Regex.Match(metrics, "^coordination_replaced_members_total ([0-9]+)", RegexOptions.Multiline).Groups[1].Value,
                System.Globalization.CultureInfo.InvariantCulture);
        }

        return count;
    }
}
