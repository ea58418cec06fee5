using System.Diagnostics;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>Runs three coordinators and the proxy as processes, with continuous requests.</summary>
[Trait("Tier", "System")]
public sealed class RollingRestartTests
{
    private const int Members = 3;
    private const int Phase = 300;

    /// <summary>
    /// The maximum time until a change reaches the proxy while a member is down, which may have been the leader. Five seconds are for a
    /// stall of the machine.
    /// </summary>
    private static readonly TimeSpan ChangeMax = TimeSpan.FromSeconds(10 + 5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_request_fails_during_a_rolling_restart_and_a_total_outage_of_the_coordinators()
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, Members);
        await Start(cluster);
        await using var client = new CoordinationClient(cluster.Urls);
        await using var instances = new LoadInstances(client);
        await instances.Add("drained-0");
        await instances.Add("killed-0");
        await using var proxy = new ProxyProgram(cluster.Urls);
        await proxy.Start();
        await using var load = new ContinuousLoad(new Uri(proxy.Url, $"/{LoadInstances.Service}/x"), isGentle: true);
        await load.WaitForRequests(Phase);

        for (var member = 0; member < Members; member++)
        {
            await (member == 1 ? cluster.Kill(member, Token) : cluster.Stop(member, Token));
            await Change(instances, load, member);
            cluster.Start(member);

            // The instance is killed but still registered, so the proxy must detect the failure itself.
            await instances.Kill($"killed-{member}");
            await cluster.Serves(member, Token);
        }

        await Task.WhenAll(Enumerable.Range(0, Members).Select(member => cluster.Kill(member, Token)));
        await load.WaitForRequests(Phase);
        load.ExpectNoFailure(explain: () => proxy.Output);

        // The proxy now starts from its state file. Clients cannot connect while it restarts, but requests that it accepted must
        // succeed.
        Assert.Equal(0, await proxy.Stop());
        await proxy.Start();
        await load.WaitForRequests(Phase);
        var refused = load.Refused;
        await instances.Kill($"killed-{Members}");
        await load.WaitForRequests(Phase);

        // Two members are a majority again, so changes apply.
        cluster.Start(0);
        cluster.Start(1);
        await cluster.Serves(0, Token);
        await cluster.Serves(1, Token);
        await instances.Add("returned");
        await load.WaitForInstance("returned");
        await load.Stop();
        load.ExpectNoFailure(refused, () => proxy.Output);
        Assert.Equal(0, await proxy.Stop());
    }

    private static async Task Start(ServerCluster cluster)
    {
        for (var member = 0; member < Members; member++)
        {
            cluster.Start(member);
        }

        for (var member = 0; member < Members; member++)
        {
            await cluster.Serves(member, Token);
        }
    }

    /// <summary>Adds two instances and drains one. Requests must follow in time.</summary>
    private static async Task Change(LoadInstances instances, ContinuousLoad load, int member)
    {
        var begin = Stopwatch.GetTimestamp();
        await instances.Add($"drained-{member + 1}");
        await instances.Add($"killed-{member + 1}");
        await instances.Drain($"drained-{member}");
        await load.WaitForInstance($"killed-{member + 1}");
        await load.WaitUntilUnused($"drained-{member}");
        Assert.InRange(Stopwatch.GetElapsedTime(begin), TimeSpan.Zero, ChangeMax);
        await instances.Stop($"drained-{member}");
    }
}
