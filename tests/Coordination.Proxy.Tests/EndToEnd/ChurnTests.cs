using System.Diagnostics;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The proxy as a process under full load, while instances change. PROXY_CHURN_SECONDS makes the run longer.</summary>
[Trait("Tier", "System")]
public sealed class ChurnTests(TestStore store) : IClassFixture<TestStore>
{
    private const int Clients = 64;
    private const int Instances = 4;
    private const int Ways = 3;

    /// <summary>The requests between two changes. They earn the retry budget for a crash during a request of each client.</summary>
    private const int Phase = Clients * 10;

    [Fact]
    public async Task No_request_fails_while_instances_come_go_drain_and_crash()
    {
        var time = TimeSpan.FromSeconds(int.TryParse(Environment.GetEnvironmentVariable("PROXY_CHURN_SECONDS"), out var given) ? given : 0);
        await using var instances = new LoadInstances(store.Client);
        for (var number = 0; number < Instances; number++)
        {
            await instances.Add($"i{number}");
        }

        // The instances share the processors with the load, so they can be slow to accept.
        await using var proxy = new ProxyProgram([store.Url.ToString()], "--connect-timeout=30s");
        await proxy.Start();
        await using var load = new ContinuousLoad(new Uri(proxy.Url, $"/{LoadInstances.Service}/x"), clients: Clients);
        var begin = Stopwatch.GetTimestamp();
        var changes = 0;
        for (; changes < Ways || Stopwatch.GetElapsedTime(begin) < time; changes++)
        {
            await instances.Add($"i{changes + Instances}");
            await load.WaitForInstance($"i{changes + Instances}");
            await Remove(instances, load, $"i{changes}", changes % Ways);
            await load.WaitForRequests(Phase);
        }

        await load.Stop();
        TestContext.Current.TestOutputHelper?.WriteLine($"{load.Done} requests, {changes} instances replaced");
        load.ExpectNoFailure(explain: () => proxy.Output);
        Assert.Equal(0, await proxy.Stop());
    }

    private static async Task Remove(LoadInstances instances, ContinuousLoad load, string name, int way)
    {
        switch (way)
        {
            case 0:
                await instances.Kill(name);
                await load.WaitForRequests(Phase);
                await instances.Deregister(name);
                break;
            case 1:
                await instances.Drain(name);
                await load.WaitUntilUnused(name);
                await instances.Deregister(name);
                break;
            default:
                // It stops before the proxy knows.
                await instances.Deregister(name);
                break;
        }

        await instances.Stop(name);
    }
}
