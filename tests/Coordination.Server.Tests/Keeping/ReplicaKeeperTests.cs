using System.Runtime.CompilerServices;
using Coordination.EmbeddedNodes;
using Coordination.Server.Keeping;
using Coordination.Silo.Partitions;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Core.Internal;

namespace Coordination.Server.Tests.Keeping;

/// <summary>Tests the events that start each duty of a replica, with and without a silo.</summary>
[Trait("Tier", "System")]
public sealed class ReplicaKeeperTests
{
    /// <summary>Shorter than the interval of the sweep, which would hide a lost event.</summary>
    private static readonly WaitOptions BeforeSweep = new() { Limit = ReplicaKeepers.SweepInterval * 0.75 };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("no silo")]
    [InlineData("silo")]
    [InlineData("blocked grains")]
    [InlineData("deactivated grains")]
    public async Task Every_duty_of_a_single_member_runs(string state)
    {
        var retention = new AutoCompactionOptions(TimeSpan.FromMilliseconds(200), null);
        await using var single = await SingleNode.StartAsync(
            options => options with { RunsSilo = state != "no silo", AutoCompaction = retention });
        var (node, client, store) = (single.Node, single.Client, single.Node.Foundation.Store);
        await client.CreateAsync("a/");
        await client.PutAsync("a/b/1");
        using var unblocked = new ManualResetEventSlim(state != "blocked grains");
        try
        {
            foreach (var partition in state == "no silo" ? [] : (uint[])[0, 1])
            {
                await DisturbAsync(node, partition, state, unblocked);
            }

            // The map: a creation, which the parent runs, then a join and the deletion of the replica.
            await client.CreateAsync("a/b/");
            await Holds(() => store.Find(1)!.View.Ownership.Copies.IsEmpty);
            await client.JoinAsync(2);
            await Holds(() => store.Find(2) is null && KeeperOf(node, 2) is null);
            Assert.Equal("a/b/1", await client.KeysAsync("a/", "a0"));

            // The time: a compaction.
            var revision = (await client.PutAsync("a/1")).Header.Revision;
            await Holds(() => store.Find(1)!.View.CompactRevision >= revision);

            // A write: a round that checks the space.
            await client.PutAsync("a/2");
            await Holds(() => !store.Find(1)!.Activity.HasWrites);

            // The users.
            using var channel = GrpcChannel.ForAddress(node.ClientUrl);
            await Users.EnableAsync(channel);
            await Holds(() => store.Find(1)!.View.Access.Status.IsEnabled);
        }
        finally
        {
            unblocked.Set();
        }

        // The grain takes over again.
        await Eventually.Holds(() => state == "no silo" || KeeperOf(node, 1)!.Turns.Owner is not null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = ["Tier", "Long"])]
    public async Task A_new_leader_returns_the_leadership_to_the_preferred_one(bool runsSilo)
    {
        await using var cluster = await EmbeddedCluster.StartSteadyAsync(configure: options => options with { RunsSilo = runsSilo });
        var id = (await cluster.CreatePartitionAsync()).Id;
        var preferred = cluster["n1"].Foundation.Partitions.Current.Find(id)!.Replicas[0];
        var replicas = await Task.WhenAll(cluster.Names.Select(name => cluster.ReplicaAsync(name, id)));
        var (first, other) = (replicas.Single(replica => replica.Id == preferred), replicas.First(replica => replica.Id != preferred));
        await Holds(() => first.IsLeader);
        var term = first.Term;

        // The map does not change, so only the new leadership can wake the keeper.
        await Eventually.Holds(async () => await first.TransferLeadershipAsync(other.Id) == Replication.LeadershipTransferEnd.Done);

        await Holds(() => first.IsLeader && first.Term > term);
    }

    [Fact]
    public async Task A_duty_is_still_on_the_scheduler_of_the_grain_after_its_proposal()
    {
        using var compactions = new CompactionLog();
        using var loggers = new LoggerFactory([compactions]);
        await using var cluster = EmbeddedCluster.NotStarted(members: 1);
        cluster.Loggers = loggers;
        cluster.Configure = static options => options with { RunsSilo = true, AutoCompaction = new(TimeSpan.FromMilliseconds(200), null) };
        await cluster.StartAsync("n1");

        await Eventually.Holds(async () =>
        {
            await new PartitionClient(cluster.Channel("n1")).PutAsync("a");
            return compactions.Stack.Contains("Orleans.Runtime.Scheduler.WorkItemGroup", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task An_idle_replica_gets_no_turns()
    {
        var clock = new NodeClock();
        await using var single = await StartAsync(clock);
        var grain = new FakeOwner(runsAtOnce: true);
        var turns = KeeperOf(single.Node, 1)!.Turns;

        await Eventually.Holds(async () =>
        {
            // On a busy machine, the hurried clock lets the node take over.
            _ = turns.Owner is null && turns.TryAttach(grain);
            var before = grain.Posts;
            await clock.PassAsync(TimeSpan.FromSeconds(10), single.Node);
            return grain.Posts == before && turns.Owner == grain;
        });
    }

    [Fact]
    public async Task The_sweep_makes_up_for_a_lost_event()
    {
        var clock = new NodeClock();
        await using var single = await StartAsync(clock);
        var store = single.Node.Foundation.Store;
        store.Activity.Changed = null;

        await (await store.CreateAsync(9, [store.MemberId])).Started.WaitAsync(Token);

        await Eventually.Holds(() =>
        {
            clock.Advance(TimeSpan.FromSeconds(10));
            return store.Find(9) is null;
        });
    }

    [Fact]
    public async Task An_alarm_ends_without_a_further_write()
    {
        var clock = new NodeClock();
        await using var single = await StartAsync(clock);
        var replica = single.Node.Foundation.Store.Find(1)!;

        // A replica that has just started keeps alarms for a while.
        await replica.RaiseNoSpaceAsync();

        await Eventually.Holds(async () =>
        {
            await clock.PassAsync(TimeSpan.FromSeconds(1), single.Node);
            return replica.GetStatus().Alarms.Count == 0;
        });
    }

    private static async Task<SingleNode> StartAsync(NodeClock clock)
    {
        await using var realTime = clock.FollowRealTime();
        var single = await SingleNode.StartAsync(clock.Configure);
        await single.Client.CreateAsync("a/");
        return single;
    }

    private static ReplicaKeeper? KeeperOf(CoordinatorNode node, uint partition) => node.Foundation.Silo.Hosting.Keepers!.Find(partition);

    private static Task Holds(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string source = "") =>
        Eventually.Holds(condition, options: BeforeSweep, source: source);

    /// <summary>Waits until the grain runs a keeper on its scheduler, and then blocks or deactivates the grain.</summary>
    private static async Task DisturbAsync(CoordinatorNode node, uint partition, string state, ManualResetEventSlim unblocked)
    {
        await node.Foundation.Silo.WaitUntilActiveAsync(Token);
        IReplicaOwner? owner = null;
        await Eventually.Holds(() => (owner = KeeperOf(node, partition)?.Turns.Owner) is not null);
        var scheduler = new TaskCompletionSource<TaskScheduler>(TaskCreationOptions.RunContinuationsAsynchronously);
        owner!.Post(() =>
        {
            scheduler.SetResult(TaskScheduler.Current);
            unblocked.Wait();
        });
        Assert.Equal("ActivationTaskScheduler", (await scheduler.Task.WaitAsync(Token)).GetType().Name);
        if (state == "deactivated grains")
        {
            var grain = node.Foundation.Silo.GetReplica(new ReplicaAddress(partition, node.MemberId));
            await grain.AsReference<IGrainManagementExtension>().DeactivateOnIdle();
            await Holds(() => KeeperOf(node, partition)!.Turns.Owner != owner);
        }
    }

    /// <summary>Records the stack at the end of a compaction. <see cref="TaskScheduler.Current"/> is hidden after a nested await.</summary>
    private sealed class CompactionLog : ILoggerProvider, ILogger
    {
        private const int Compacted = 5201;

        public string Stack { get; private set; } = "";

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Stack = eventId.Id == Compacted ? Environment.StackTrace : Stack;

        public void Dispose()
        {
        }
    }
}
