using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests.Elections;

public sealed class LeaderServiceTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Only_the_leader_works_and_the_next_one_continues_when_it_stops(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var first = new Worker(client, "a");
        var second = new Worker(client, "b");
        await first.Service.StartAsync(Cancelled);
        var begun = await first.Begun.Reader.ReadAsync(Cancelled);
        await second.Service.StartAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "election/", 2);

        Assert.False(second.Begun.Reader.TryPeek(out _));
        await first.Service.StopAsync(Cancelled);
        await first.Ended.Reader.ReadAsync(Cancelled);
        var next = await second.Begun.Reader.ReadAsync(Cancelled);

        Assert.True(next.FencingToken > begun.FencingToken);
        await second.Service.StopAsync(Cancelled);
        await LineOf.AwaitLength(client.Root, "election/", 0);
    }

    [Theory, EveryServer]
    public async Task Work_is_cancelled_when_the_lease_is_lost_and_starts_again_with_the_next_leadership(ServerKind kind)
    {
        var clock = new ClientClock();
        await using var client = servers.Connect(kind, clock);
        var worker = new Worker(client, "a");
        await worker.Service.StartAsync(Cancelled);
        var first = await worker.Begun.Reader.ReadAsync(Cancelled);

        await client.Leases.RevokeAsync((await worker.Election.FindLeaderAsync(Cancelled))!.Lease, Cancelled);
        clock.SkipToRenewal();
        await worker.Ended.Reader.ReadAsync(Cancelled);

        Assert.True((await worker.Begun.Reader.ReadAsync(Cancelled)).FencingToken > first.FencingToken);
        await worker.Service.StopAsync(Cancelled);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Work_is_cancelled_before_the_lease_ends_when_the_server_does_not_respond()
    {
        await using var cluster = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled);
        await using var client = cluster.Connect();
        var worker = new Worker(client, "a", TimeSpan.FromSeconds(3));
        await worker.Service.StartAsync(Cancelled);
        await worker.Begun.Reader.ReadAsync(Cancelled);

        // A busy machine can use some of the second that the work has.
        var margin = TimeSpan.FromSeconds(1);
        await TimeLimit.ExpectWithin(TimeSpan.FromMilliseconds(900), async () =>
        {
            cluster.Send(0, Signal.Stop);
            var left = await worker.Ended.Reader.ReadAsync(Cancelled);
            cluster.Send(0, Signal.Continue);

            Assert.InRange(left, TimeSpan.Zero, margin);
            await worker.Begun.Reader.ReadAsync(Cancelled);
            return margin - left;
        });

        await worker.Service.StopAsync(Cancelled);
    }

    [Fact]
    public void A_margin_longer_than_the_time_between_renewals_is_rejected()
    {
        var client = new CoordinationClient("http://127.0.0.1:1");
        var election = new Election(client.Root, "election", new ElectionOptions { TimeToLive = TimeSpan.FromSeconds(5) });

        Assert.Throws<ArgumentException>(() => new LeaderService(
            election,
            "a",
            (_, _) => Task.CompletedTask,
            NullLogger<LeaderService>.Instance,
            new LeaderServiceOptions { StopMargin = TimeSpan.FromSeconds(2.5) }));
    }

    private sealed class Worker
    {
        public Worker(CoordinationClient client, string name, TimeSpan? timeToLive = null)
        {
            Election = new Election(client.Root, "election", new ElectionOptions { TimeToLive = timeToLive ?? ClientClock.TimeToLive });
            Service = new LeaderService(Election, name, Work, NullLogger<LeaderService>.Instance);
        }

        public Election Election { get; }

        public LeaderService Service { get; }

        public Channel<Leadership> Begun { get; } = Channel.CreateUnbounded<Leadership>();

        /// <summary>Gets the remaining time of the leadership when the work was cancelled.</summary>
        public Channel<TimeSpan> Ended { get; } = Channel.CreateUnbounded<TimeSpan>();

        private async Task Work(Leadership leadership, CancellationToken cancellationToken)
        {
            Begun.Writer.TryWrite(leadership);
            var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using (cancellationToken.Register(cancelled.SetResult))
            {
                await cancelled.Task;
            }

            Ended.Writer.TryWrite(leadership.Remaining);
        }
    }
}
