using System.Net;
using System.Net.Sockets;
using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

public sealed partial class ContractTests
{
    /// <summary>New workers use the first member. It fails while each of them holds one lock, and waits for another.</summary>
    [Theory]
    [InlineData(Signal.Killed)]
    [InlineData(Signal.Stop)]
    [Trait("Tier", "Long")]
    public Task Holders_and_waiters_outlive_their_member(int signal) => LanguageCluster.WithNewWorkersAsync(
        new WorkerSettings(cluster.Servers.Urls),
        async workers =>
        {
            var afterwards = await Task.WhenAll(workers.Select(worker => HoldAndWaitAsync(worker, $"{signal}-{worker}")));
            await BreakAsync(signal, [0], () => Task.WhenAll(afterwards.Select(static check => check())));
        });

    [Theory, InlineData(Signal.Killed), InlineData(Signal.Stop)]
    [Trait("Tier", "Long")]
    public async Task The_lock_of_a_blocking_command_in_Node_outlives_its_member(int signal)
    {
        using var listener = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        listener.Start();
        await using var worker = new Worker(Language.Node, new WorkerSettings(cluster.Servers.Urls, Ttl: 15));
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var result = worker.RunAsync("block", $"blocked-{signal}", $"bash -c 'cat </dev/tcp/127.0.0.1/{port}; sleep 16; printf done'");
        using var command = await listener.AcceptSocketAsync(Cancelled);

        await BreakAsync(signal, [0], async () =>
        {
            command.Close();
            Assert.Equal("done", await result);
        });
    }

    /// <summary>There are enough workers that some of their sessions use the first member.</summary>
    [Theory, InlineData(BalancerMode.Tcp), InlineData(BalancerMode.Http)]
    [Trait("Tier", "Long")]
    public async Task Holders_and_waiters_outlive_a_frozen_member_behind_a_balancer(BalancerMode mode)
    {
        await using var balancer = await Balancer.Start(cluster.Servers, mode);
        var settings = new WorkerSettings([balancer.Url]);
        List<Worker> workers = [.. Enumerable.Range(0, 8).Select(at => new Worker(at < 4 ? Language.Node : Language.Python, settings))];
        try
        {
            List<Func<Task>> afterwards = [];
            foreach (var worker in workers)
            {
                afterwards.Add(await HoldAndWaitAsync(worker, $"{mode}-{afterwards.Count}"));
            }

            await BreakAsync(Signal.Stop, [0], () => Task.WhenAll(afterwards.Select(static check => check())));
        }
        finally
        {
            await Task.WhenAll(workers.Select(static worker => worker.DisposeAsync().AsTask()));
        }
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task An_instance_that_starts_during_an_outage_is_registered_later(Language language)
    {
        await using var server = new ServerCluster(ServerCommand.Coordinator, size: 1);
        await using var worker = new Worker(language, new WorkerSettings(server.Urls, Timeout: 1, AttemptTimeout: 1));

        Assert.Equal("", await worker.RunAsync("register", "early", "host"));
        Assert.Equal("", await worker.RunAsync("announced", "early"));
        await server.StartAll(Cancelled);

        await Eventually.Equal("host:80", () => worker.RunAsync("instances", "early"));
        await Eventually.Equal("one", () => worker.RunAsync("pick", "early"));
    }

    [Fact]
    public Task A_paused_holder_knows_of_its_loss_as_soon_as_it_runs_again() => ForEachAsync(
        new WorkerSettings(cluster.Servers.Urls, Ttl: 2),
        async worker =>
        {
            var (id, token) = await worker.HoldAsync($"paused-{worker}");
            worker.Send(Signal.Stop);
            await using var next = await new DistributedMutex(Client.Root, $"locks/paused-{worker}").AcquireAsync(Cancelled);
            var remaining = worker.GetRemainingAsync(id);

            worker.Send(Signal.Continue);

            Assert.Equal(0, await remaining);
            Assert.True(next.FencingToken.Value > token);
            await worker.DoAsync("lost", id);
            await worker.DoAsync("release", id);
            Assert.Equal(next.Key, Assert.Single(await ReadQueueAsync($"locks/paused-{worker}/")).Key);
        });

    [Fact]
    public Task A_holder_loses_its_lock_by_its_own_clock_when_no_member_responds() => LanguageCluster.WithNewWorkersAsync(
        new WorkerSettings(cluster.Servers.Urls, Ttl: 2),
        async workers =>
        {
            var held = await Task.WhenAll(workers.Select(async worker => (worker, (await worker.HoldAsync($"outage-{worker}")).Id)));
            await BreakAsync(Signal.Stop, [0, 1, 2], () => Task.WhenAll(held.Select(static async one =>
            {
                Assert.InRange(await one.worker.GetRemainingAsync(one.Id), 0, 2000);
                await one.worker.DoAsync("lost", one.Id);
            })));
        });

    /// <summary>Returns the checks for the time in which the member is broken.</summary>
    private async Task<Func<Task>> HoldAndWaitAsync(Worker worker, string name)
    {
        var (id, _) = await worker.HoldAsync($"held-{name}");
        var ahead = await new DistributedMutex(Client.Root, $"locks/awaited-{name}").AcquireAsync(Cancelled);
        var waiting = worker.HoldAsync($"awaited-{name}");
        await LineOf.AwaitLength(Client.Root, $"locks/awaited-{name}/", 2);
        var position = (await ReadQueueAsync($"locks/awaited-{name}/"))[1].CreateRevision;
        return async () =>
        {
            var remaining = await worker.GetRemainingAsync(id);
            await ahead.DisposeAsync();
            Assert.Equal(position, (await waiting).Token);

            // The time grows when another member confirms a renewal.
            await Eventually.Holds(async () =>
            {
                var earlier = remaining;
                remaining = await worker.GetRemainingAsync(id);
                Assert.True(remaining > 0, $"{worker} has lost its lock.");
                return remaining > earlier + 1000;
            });
            await Client.KeyValues.DeleteAsync(Assert.Single(await ReadQueueAsync($"locks/held-{name}/")).Key, null, Cancelled);
            await worker.DoAsync("lost", id).WaitAsync(TimeSpan.FromSeconds(20), Cancelled);
        };
    }

    /// <summary>Kills or freezes members for the time of a scenario.</summary>
    private async Task BreakAsync(int signal, int[] members, Func<Task> scenario)
    {
        var servers = cluster.Servers;
        foreach (var member in members)
        {
            await (signal == Signal.Killed ? servers.Kill(member, Cancelled) : Task.Run(() => servers.Send(member, signal), Cancelled));
        }

        try
        {
            await scenario();
        }
        finally
        {
            members.Where(servers.IsStarted).ToList().ForEach(member => servers.Send(member, Signal.Continue));
            await servers.StartAll(Cancelled);
            await Task.WhenAll(Enumerable.Range(0, servers.Size).Select(member => servers.Serves(member, Cancelled)));
        }
    }
}
