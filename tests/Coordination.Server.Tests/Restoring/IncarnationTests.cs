using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Members;
using Coordination.Processes;
using Coordination.Replication.Directories;
using Coordination.Server.Elastic;
using Coordination.Server.Hosting;
using Coordination.Snapshots;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using static Coordination.Server.Tests.Restoring.RestoreSteps;

namespace Coordination.Server.Tests.Restoring;

/// <summary>Tests that members with data from before a restore stay out of the restored cluster, which has the same ids.</summary>
[Trait("Tier", "System")]
public sealed class IncarnationTests
{
    private const string Rejection = "is from before a restore";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Old_member_is_rejected_after_each_restore_of_the_same_snapshot()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await SaveAsync(cluster);
        for (var round = 0; round < 2; round++)
        {
            var before = await PutAsync(cluster, "n3", "lost");
            await StopAsync(cluster, "n1", "n2", "n3");
            await Task.WhenAll(RestoreAsync(cluster, "n1"), RestoreAsync(cluster, "n2"));

            var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n3"));

            Assert.Contains(Rejection, refusal.Message, StringComparison.Ordinal);
            var after = await PutAsync(cluster, "n1", "new");
            Assert.Equal(before.ClusterId, after.ClusterId);
            Assert.InRange(after.RaftTerm, before.RaftTerm + 1, 1UL << 53);

            // The member returns by a restore, or with an empty directory.
            if (round == 0)
            {
                await RestoreAsync(cluster, "n3");
            }
            else
            {
                cluster.LoseData("n3");
                await cluster.StartAsync("n3");
            }

            Assert.Equal("new saved", await ReadAsync(cluster, "n3"));
        }
    }

    [Fact]
    public async Task Restored_member_waits_beside_an_old_majority_until_that_is_restored_too()
    {
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        await using var cluster = await EmbeddedCluster.StartAsync();
        await SaveAsync(cluster);
        await StopAsync(cluster, "n1");
        cluster.Loggers = loggers;

        var first = RestoreAsync(cluster, "n1");
        await Eventually.Holds(() => logs.Warnings.Any(static line => line.Contains("it was not restored", StringComparison.Ordinal)));
        await PutAsync(cluster, "n3", "lost");
        Assert.False(first.IsCompleted);
        await StopAsync(cluster, "n2");
        await Task.WhenAll(first, RestoreAsync(cluster, "n2"));

        Assert.Contains(Rejection, (await cluster["n3"].Failed.WaitAsync(Token)).Message, StringComparison.Ordinal);
        Assert.Equal("saved", await ReadAsync(cluster, "n1"));
    }

    [Fact]
    public async Task Old_majority_stops_when_the_first_member_of_a_grown_cluster_was_restored_alone()
    {
        await using var cluster = await EmbeddedCluster.StartAsync(members: 1);
        var identity = cluster["n1"].Foundation.Directory.Identity;
        await cluster.JoinAsync("n2", "n1");
        await cluster.JoinAsync("n3", "n1");
        await SaveAsync(cluster);
        await StopAsync(cluster, "n1");

        await RestoreAsync(cluster, "n1", identity);

        var failures = await Task.WhenAll(cluster["n2"].Failed, cluster["n3"].Failed).WaitAsync(Token);
        Assert.All(failures, static failure => Assert.Contains(Rejection, failure.Message, StringComparison.Ordinal));
        await cluster.ForgetAsync("n2");
        await cluster.ForgetAsync("n3");
        await cluster.JoinAsync("n4", "n1");
        Assert.Equal("saved", await ReadAsync(cluster, "n4"));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Empty_majority_waits_beside_a_restored_member()
    {
        using var logs = new CapturedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        await using var cluster = await EmbeddedCluster.StartAsync();
        await SaveAsync(cluster);
        await StopAsync(cluster, "n1", "n2", "n3");
        (cluster.Loggers, cluster.StartCancellation) = (loggers, ending.Token);
        cluster.LoseData("n2");
        cluster.LoseData("n3");
        var restored = RestoreAsync(cluster, "n1");
        await Eventually.Holds(() => logs.Warnings.Any(static line => line.Contains("'n2'", StringComparison.Ordinal)));

        Task[] starts = [restored, cluster.StartAsync("n2"), cluster.StartAsync("n3")];

        await Eventually.Equal(
            2, () => Task.FromResult(logs.Warnings.Count(static line => line.Contains("'n1': it was restored", StringComparison.Ordinal))));
        await ending.CancelAsync();
        await Assert.AllAsync(starts, static start => Assert.ThrowsAnyAsync<OperationCanceledException>(() => start));
    }

    [Fact]
    public async Task Old_witness_is_rejected()
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        cluster.Configure = static options => options with { Witness = "n3" };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        await SaveAsync(cluster);
        await StopAsync(cluster, "n1", "n2", "n3");
        await Task.WhenAll(RestoreAsync(cluster, "n1"), RestoreAsync(cluster, "n2"));

        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => cluster.StartAsync("n3"));

        Assert.Contains(Rejection, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forced_cluster_has_a_higher_term_and_rejects_a_member_that_it_never_knew()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await StopAsync(cluster, "n1");
        await cluster.UntilLeaderAsync();
        await cluster.JoinAsync("n4", "n2", isLearner: true);
        for (var move = 0; move < 4; move++)
        {
            await new PartitionClient(cluster.Channel("n2")).MoveLeaderAsync(0, cluster[move % 2 == 0 ? "n2" : "n3"].MemberId);
        }

        var before = await PutAsync(cluster, "n4", "lost");
        await StopAsync(cluster, "n4", "n2", "n3");
        await cluster.StartAloneAsync("n1");
        await StopAsync(cluster, "n1");
        await cluster.StartAsync("n1");

        await Assert.ThrowsAsync<MemberRemovedException>(() => cluster.StartAsync("n4"));
        Assert.InRange((await PutAsync(cluster, "n1", "new")).RaftTerm, before.RaftTerm + 1, 1UL << 53);
    }

    [Fact]
    public async Task Restored_silo_ignores_an_old_cluster_at_its_seeds()
    {
        await using var old = EmbeddedCluster.NotStarted(members: 1);
        var endpoints = new ElasticEndpoints(new ProcessReports(TimeProvider.System));
        old.Configure = options => options with { Elastic = endpoints };
        await old.StartAsync("n1");
        endpoints.Attach(old["n1"]);
        await SaveAsync(old);
        var (address, folder) = (new Uri($"http://127.0.0.1:{ReservedPorts.Next()}"), old.GetDataDirectory("restored"));
        var identity = new StoredIdentity(old["n1"].ClusterId, 7, [new InitialMember(7, "restored", [address.OriginalString])]);
        ClusterRestore.Run(new RestoreRequest(old.GetDataDirectory("snapshot"), folder, identity));
        var elastic = new ElasticOptions(_ => Task.FromResult<IEnumerable<Uri>>([old.PeerUrl("n1"), address]), 3, TimeSpan.FromHours(1));
        await using var remote = new RemoteCluster(elastic.FindSeeds, new(), NullLoggerFactory.Instance, old["n1"].Foundation.Meters);
        var node = EmbeddedOptions.In(folder) with
        {
            DataDirectory = folder,
            ListenPeerUrls = [address],
            InitialAdvertisePeerUrls = [address],
        };

        await using var member = new ElasticMember(elastic, node, remote, static _ => { }, NullLoggerFactory.Instance);
        await Task.WhenAny(member.Ready, member.Ended).Unwrap().WaitAsync(Token);

        remote.Members.Known = [old.PeerUrl("n1").OriginalString];
        var members = await Eventually.Returns(() => remote.FindMembersAsync(Token), static found => found is not null);
        Assert.Equal(identity.MemberId, Assert.Single(members!).ID);
    }
}
