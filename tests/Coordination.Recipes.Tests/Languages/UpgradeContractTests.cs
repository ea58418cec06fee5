using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Locks;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>The clients of all languages on members of the previous release, which are then upgraded one by one.</summary>
[Trait("Tier", "System")]
public sealed class UpgradeContractTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Holders_waiters_and_instances_outlive_the_upgrade()
    {
        await ClientPackages.PrepareAsync();
        var built = await ProgramRun.Expect(RepositoryFile.Find("tests/previous-release.sh"), [], TimeSpan.FromMinutes(15), Cancelled);
        await using var cluster = new ServerCluster(new ServerCommand(built.Output.Trim()), size: 3);
        await cluster.StartAll(Cancelled);
        await using var client = cluster.Connect(default, 0, 1, 2);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings(cluster.Urls, Ttl: 30), async workers =>
        {
            var checks = await Task.WhenAll(workers.Select(worker => BeginAsync(client, worker, $"{worker}")));
            for (var member = 0; member < cluster.Size; member++)
            {
                await cluster.Upgrade(member, ServerCommand.Coordinator, Cancelled);
            }

            await Task.WhenAll(checks.Select(static check => check()));
        });
    }

    private static async Task<Func<Task>> BeginAsync(CoordinationClient client, Worker worker, string name)
    {
        Assert.Equal("", await worker.RunAsync("register", name, "host"));
        Assert.Equal("host:80", await worker.RunAsync("instances", name));
        await worker.DoAsync("release", (await worker.HoldAsync(name, "campaign", "value")).Id);
        var (id, token) = await worker.HoldAsync(name);
        Assert.Equal("held", await worker.RunAsync("try", name, "0"));
        var waiting = worker.HoldAsync(name);
        await LineOf.AwaitLength(client.Root, $"locks/{name}/", 2);
        return async () =>
        {
            Assert.True(await worker.GetRemainingAsync(id) > 0 && !waiting.IsCompleted, name);
            await worker.DoAsync("release", id);
            Assert.True((await waiting).Token > token);
            Assert.Equal("host:80", await worker.RunAsync("instances", name));
        };
    }
}
