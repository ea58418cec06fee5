using System.Net;
using System.Net.Sockets;
using Coordination.EmbeddedNodes;
using Coordination.Replication.Directories;
using Coordination.Storage.Files;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Members with empty directories form a new cluster with the ids of the old one. Tests that the two never mix.</summary>
public sealed class EmptyMajorityTests
{
    private const string Rejection = "began a new cluster with empty data directories";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(-1, false, Traits = ["Tier", "System"])]
    [InlineData(1, false, Traits = ["Tier", "System"])]
    [InlineData(0, true, Traits = ["Tier", "System"])]
    public async Task Old_member_is_rejected_and_keeps_its_data(int oldTermLead, bool isOfEarlierRelease)
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync();
        var ids = (cluster["n1"].ClusterId, cluster["n1"].MemberId);
        await RaiseTermAsync(cluster, 6 + oldTermLead);
        var old = await PutAsync(cluster, "n3", "old", 20);
        await StopAsync(cluster, "n1", "n2", "n3");
        if (isOfEarlierRelease)
        {
            RemoveIncarnation(cluster, "n3");
        }

        await StartEmptyAsync(cluster, "n1", "n2");
        await RaiseTermAsync(cluster, 6);
        var fresh = await PutAsync(cluster, "n1", "new", 60);

        await AssertRejectedAsync(cluster, "n3");

        Assert.Equal(ids, (cluster["n1"].ClusterId, cluster["n1"].MemberId));
        Assert.Equal(fresh, await ReadAsync(cluster, "n2"));
        await StopAsync(cluster, "n1", "n2");
        await cluster.StartAloneAsync("n3");
        Assert.Equal(old, await ReadAsync(cluster, "n3"));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Other_partitions_stay_separate_and_the_old_member_joins_with_an_empty_directory()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.CreatePartitionAsync();
        await PutAsync(cluster, "n3", "app/old", 2);
        await StopAsync(cluster, "n1", "n2", "n3");
        await StartEmptyAsync(cluster, "n1", "n2");
        await new PartitionClient(cluster.Channel("n1")).CreateAsync("app/");
        var fresh = await PutAsync(cluster, "n1", "app/new", 6);

        await AssertRejectedAsync(cluster, "n3");

        // The counters include the messages of all partitions, forwarded requests and snapshots.
        var links = cluster.Nodes.SelectMany(static node => node.Foundation.Replicas.Network.GetStatus())
            .Where(link => link.Urls.Contains(cluster.PeerUrl("n3")));
        Assert.Equal([0L, 0L], links.Select(static link => link.TrafficSent + link.TrafficReceived));
        await StartEmptyAsync(cluster, "n3");
        Assert.Equal(fresh, await new PartitionClient(cluster.Channel("n3")).KeysAsync("app/", "app0"));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Old_witness_is_rejected_by_members_that_kept_only_their_identity_files()
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(configure: static options => options with { Witness = "n3" });
        await StopAsync(cluster, "n1", "n2", "n3");
        foreach (var folder in cluster.Names.Take(2).Select(cluster.GetDataDirectory).SelectMany(Directory.GetDirectories))
        {
            Directory.Delete(folder, recursive: true);
        }

        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"));

        await AssertRejectedAsync(cluster, "n3");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Grown_cluster_stops_its_first_member_that_begins_again_alone()
    {
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n1");
        await Eventually.Holds(() => cluster.Nodes.All(static node => node.Foundation.Store.Default.GetMembers().Voters.Count == 3));
        var old = await PutAsync(cluster, "n2", "old", 2);
        await StopAsync(cluster, "n1", "n2", "n3");
        cluster.Configure = static options => options with { InitialCluster = options.InitialCluster.Take(1).ToDictionary() };
        await StartEmptyAsync(cluster, "n1");
        var fresh = await PutAsync(cluster, "n1", "new", 6);
        (cluster.Configure, cluster.Loggers) = (static options => options, loggers);

        // Until the warning, n2 has no leader and sees the new cluster several times.
        var second = cluster.StartAsync("n2");
        await Eventually.Holds(() => second.IsCompleted || HasLogged("still waiting for a leader"));
        Assert.Null(second.Exception);
        Assert.Equal(fresh, await ReadAsync(cluster, "n1"));
        await Task.WhenAll(second, cluster.StartAsync("n3"));

        await Eventually.Holds(() => HasLogged("began with empty data"));
        await Eventually.Holds(() => cluster["n1"].Failed.IsCompleted);
        Assert.Equal(old, await ReadAsync(cluster, "n2"));

        // It stays stopped without another claim.
        await StopAsync(cluster, "n1", "n2", "n3");
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n1"));
        Assert.Contains("began a second cluster", refusal.Message, StringComparison.Ordinal);

        bool HasLogged(string text) => logs.Warnings.Any(line => line.Contains(text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Late_member_supplies_the_missing_vote(bool isOfEarlierRelease)
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"));
        var keys = await PutAsync(cluster, "n1", "key", 2);
        await StopAsync(cluster, "n1", "n2");
        if (isOfEarlierRelease)
        {
            RemoveIncarnation(cluster, "n1");
        }

        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n3"));

        Assert.Equal(keys, await ReadAsync(cluster, "n3"));
        Assert.All(cluster.Nodes, node => Assert.Equal(isOfEarlierRelease, node.Foundation.Directory.Identity.Incarnation is null));
    }

    [Fact]
    public async Task Initial_member_may_ask_to_join_a_cluster_that_waits_for_it()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        cluster.Configure = static options =>
            options.Name == "n2" ? options with { InitialClusterState = InitialClusterState.Existing } : options;

        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"));

        Assert.Equal(await PutAsync(cluster, "n1", "key", 1), await ReadAsync(cluster, "n2"));
    }

    [Fact]
    public async Task Majority_begins_beside_a_member_that_hangs()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.IsSteady = true;
        using var hung = new TcpListener(IPAddress.Loopback, cluster.PeerUrl("n3").Port);
        hung.Start();

        await Task.WhenAll(cluster.StartAsync("n1"), cluster.StartAsync("n2"));

        Assert.Equal(await PutAsync(cluster, "n1", "key", 1), await ReadAsync(cluster, "n2"));
    }

    /// <summary>Fails without waiting for the start if the old member crashes another one.</summary>
    private static async Task AssertRejectedAsync(EmbeddedCluster cluster, string name)
    {
        var crash = Task.WhenAny(cluster.Nodes.Select(static node => node.Failed)).Unwrap();
        var refusal = Record.ExceptionAsync(() => cluster.StartAsync(name)).AsTask();
        await Task.WhenAny((Task)crash, refusal).WaitAsync(Token);
        Assert.Null(crash.IsCompleted ? await crash : null);
        Assert.Contains(Rejection, Assert.IsType<NodeStartException>(await refusal).Message, StringComparison.Ordinal);
    }

    /// <summary>Writes the identity file as 0.3.0 does for a new cluster.</summary>
    private static void RemoveIncarnation(EmbeddedCluster cluster, string name)
    {
        var (disk, folder) = (RealFileSystem.Instance, cluster.GetDataDirectory(name));
        IdentityFile.Write(disk, folder, IdentityFile.Find(disk, folder)! with { Incarnation = null });
    }

    private static async Task RaiseTermAsync(EmbeddedCluster cluster, int term)
    {
        var replica = cluster["n1"].Foundation.Store.Default;
        while (replica.Term < (ulong)term)
        {
            await new PartitionClient(cluster.Channel("n1")).MoveLeaderAsync(0, cluster[replica.IsLeader ? "n2" : "n1"].MemberId);
            await cluster.UntilLeaderAsync();
        }
    }

    private static async Task<string> PutAsync(EmbeddedCluster cluster, string name, string prefix, int count)
    {
        string[] keys = [.. Enumerable.Range(0, count).Select(number => $"{prefix}{number:00}")];
        await Task.WhenAll(keys.Select(key => new PartitionClient(cluster.Channel(name)).PutAsync(key)));
        return string.Join(' ', keys);
    }

    private static Task<string> ReadAsync(EmbeddedCluster cluster, string name) =>
        new PartitionClient(cluster.Channel(name)).KeysAsync("a", "z");

    private static Task StartEmptyAsync(EmbeddedCluster cluster, params string[] names)
    {
        Array.ForEach(names, cluster.LoseData);
        return Task.WhenAll(names.Select(cluster.StartAsync));
    }

    private static async Task StopAsync(EmbeddedCluster cluster, params string[] names)
    {
        await Task.WhenAll(names.Select(name => cluster[name].StopAsync(handsOver: false).AsTask()));
        foreach (var name in names)
        {
            await cluster.StopAsync(name);
        }
    }
}
