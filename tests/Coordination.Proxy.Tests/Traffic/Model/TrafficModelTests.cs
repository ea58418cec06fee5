using System.Globalization;

namespace Coordination.Proxy.Tests.Traffic.Model;

/// <summary>Runs faults, crashes, claims and deployments in a random order. TRAFFIC_SEED and TRAFFIC_RUNS select the seeds.</summary>
public sealed class TrafficModelTests
{
    private const double Minute = 60;

    public static MatrixTheoryData<bool, int> Runs => new([true, false], Enumerable.Range(Read("TRAFFIC_SEED"), Read("TRAFFIC_RUNS")));

    [Theory]
    [MemberData(nameof(Runs))]
    public void Bad_instances_get_almost_nothing_no_request_strays_and_the_verdict_is_true(bool isProxy, int seed)
    {
        var random = new Random(seed);
        var world = Start(random, isProxy, perSecond: random.Next(80, 120), [.. Enumerable.Repeat(100, random.Next(3, 7))]);
        Action<ModelProcess>[] episodes =
        [
            .. Enum.GetValues<InstanceFault>().Skip(1).Select(fault => (Action<ModelProcess>)(one => Fail(world, one, fault))),
            one => CrashAndReuse(world, one, random), one => CrashAndReuse(world, one, random), one => ClaimFalsely(world, one),
            _ => Deploy(world, random), _ => FailEverywhere(world, 1), _ => FailEverywhere(world, 0.1 + (0.8 * random.NextDouble())),
            _ => Poll(world),
        ];
        random.Shuffle(episodes);
        foreach (var episode in episodes)
        {
            episode(world.Instances[random.Next(world.Instances.Count)]);

            world.Run(InstanceState.EjectionMax.TotalSeconds + 15);
            world.Run(15);
            Assert.Equal(0, world.Failures);
            Assert.Empty(world.Failing);
            Assert.DoesNotContain(world.Instances, world.IsReported);
            Assert.All(world.Instances, one => Assert.InRange(ShareOf(world, one) * world.Instances.Count, 0.5, 1.5));
            world.Instances.ForEach(static one => one.HasFailed = false);
        }
    }

    [Theory]
    [InlineData(true, 1 / 23.0)]
    [InlineData(false, 1 / 23.0)]
    [InlineData(true, 300)]
    [InlineData(false, 5_000)]
    public void Good_instances_get_requests_by_their_weights_at_any_rate(bool isProxy, double perSecond)
    {
        var world = Start(new Random(1), isProxy, perSecond, 10, 30, 60, 0);

        world.Run(1_500 / perSecond);

        Assert.All(world.Instances, one => Assert.Equal(one.Instance.Weight / 100.0, ShareOf(world, one), tolerance: 0.05));
        Assert.Equal(0, world.Instances[^1].Attempts);
    }

    [Theory]
    [InlineData(InstanceFault.Hang, 1, 0.5)]
    [InlineData(InstanceFault.Errors, 1, 0.5)]
    [InlineData(InstanceFault.Slow, 1, 0.5)]
    [InlineData(InstanceFault.Hang, 2, 100)]
    [InlineData(InstanceFault.Errors, 2, 100)]
    [InlineData(InstanceFault.Slow, 2, 100)]
    public void Little_traffic_or_two_bad_instances_of_five_cost_few_requests(InstanceFault fault, int count, double perSecond)
    {
        var world = Start(new Random(1), isProxy: true, perSecond, 100, 100, 100, 100, 100);
        var bad = world.Instances[..count];
        bad.ForEach(one => (one.Fault, one.HasFailed) = (fault, true));

        world.Run(2_000 / perSecond);

        Assert.InRange(bad.Sum(one => ShareOf(world, one)), 0, 0.05);
    }

    [Fact]
    public void The_only_instance_that_looked_good_during_a_pause_does_not_get_all_requests_when_it_hangs()
    {
        var world = Start(new Random(1), isProxy: false, perSecond: 100, 100, 100, 100);
        foreach (var good in world.Instances[1..].SelectMany(static one => Enumerable.Repeat(one.Instance, 4)))
        {
            world.Caller.StateOf(good).Count(CallOutcome.Hung, default, world.Caller.Traffic, world.Now);
        }

        (world.Instances[0].Fault, world.Instances[0].HasFailed) = (InstanceFault.Hang, true);
        world.Run(10);

        Assert.InRange(world.Failures, 1, 40);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_machine_does_not_attract_the_backlog_of_a_pause(bool isProxy)
    {
        const int Backlog = 600;
        for (var seed = 1; seed <= 30; seed++)
        {
            var world = Start(new Random(seed), isProxy, perSecond: 100, 100, 100, 100, 100, 100);
            world.Burst(20);
            var lost = world.Instances.MinBy(one => world.Caller.StateOf(one.Instance).Pending)!;

            // On open connections, a lost machine is a hang. Nothing shows it before the backlog is sent, so it gets its share.
            (lost.Fault, lost.HasFailed) = (InstanceFault.Hang, true);
            world.Pause(6, Backlog);
            world.Run(3);

            Assert.True(lost.Attempts <= Backlog / 4, $"Seed {seed}: it got {lost.Attempts} requests.");
        }
    }

    [Theory]
    [InlineData(InstanceFault.Hang)]
    [InlineData(InstanceFault.Errors)]
    [InlineData(InstanceFault.Slow)]
    public void A_burst_avoids_an_instance_that_is_known_to_be_bad(InstanceFault fault)
    {
        var world = Start(new Random(1), isProxy: false, perSecond: 100, 100, 100, 100);
        (world.Instances[0].Fault, world.Instances[0].HasFailed) = (fault, true);
        world.Run(6);

        world.After(0, () => world.Burst(200));
        world.Run(0.001);

        Assert.InRange(world.Instances[0].Attempts, 0, fault == InstanceFault.Slow ? 25 : 2);
    }

    private static int Read(string name) => int.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);

    private static double ShareOf(ModelWorld world, ModelProcess process) => (double)process.Attempts / world.Requests;

    private static ModelWorld Start(Random random, bool isProxy, double perSecond, params int[] weights)
    {
        var world = new ModelWorld(random, isProxy, perSecond);
        Array.ForEach(weights, weight => world.Start(weight: weight));
        world.Run(random.NextDouble() * 300 / perSecond);
        return world;
    }

    private static void Fail(ModelWorld world, ModelProcess process, InstanceFault fault)
    {
        (process.Fault, process.HasFailed) = (fault, fault != InstanceFault.Slow);
        world.Run(Minute);
        Assert.True(ShareOf(world, process) <= 0.005, $"{fault}: {process.Attempts} of {world.Requests} requests");
        Assert.True(world.IsReported(process) == process.HasFailed, $"{fault}: the report is wrong");
        Assert.Empty(world.Failing);
        process.Fault = InstanceFault.None;
    }

    private static void CrashAndReuse(ModelWorld world, ModelProcess process, Random random)
    {
        world.Crash(process);
        var gap = random.Next(2) == 0 ? 0 : 7 + (5 * random.NextDouble());
        world.After(gap, () => world.Start("admin", process.Instance.Port));
        world.After(14 * random.NextDouble(), world.ChangeLeader);
        world.After(20 * random.NextDouble(), () => world.Start());
        world.Run(Minute / 2);
        Assert.Equal(0, world.Failures);
    }

    private static void ClaimFalsely(ModelWorld world, ModelProcess process)
    {
        for (var second = 0; second < Minute; second += 2)
        {
            world.After(second, () => world.Deregister(world.Start($"rival-{world.Now.Ticks}", process.Instance.Port)));
        }

        world.Run(Minute);
        Assert.Equal(0, world.Failures);
        Assert.InRange(ShareOf(world, process) * world.Instances.Count, 0.7, 1.3);
    }

    private static void Deploy(ModelWorld world, Random random)
    {
        foreach (var old in world.Instances)
        {
            world.Deregister(old);
            world.Crash(old);
            world.Start(port: random.Next(2) == 0 ? old.Instance.Port : null);
            world.Run(5 * random.NextDouble());
            Assert.Equal(0, world.Failures);
            Assert.Empty(world.Failing);
        }
    }

    private static void FailEverywhere(ModelWorld world, double share)
    {
        world.Everywhere = (share, 0);
        world.Run(Minute / 2);
        Assert.Single(world.Failing);
        world.Everywhere = default;
    }

    private static void Poll(ModelWorld world)
    {
        world.Everywhere = (0, 0.02);
        world.Run(Minute);
        Assert.Empty(world.Failing);
        world.Everywhere = default;
    }
}
