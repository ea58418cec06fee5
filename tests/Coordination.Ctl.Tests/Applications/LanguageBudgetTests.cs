using Coordination.Client;
using Coordination.Processes.Languages;

namespace Coordination.Ctl.Tests.Applications;

[Trait("Tier", "System")]
public sealed class LanguageBudgetTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>With this TTL, no heartbeat can reveal the removal.</summary>
    [Theory, InlineData(Language.Node, "node"), InlineData(Language.Python, "python")]
    public async Task A_holder_learns_of_a_removal_with_more_waiters_than_streams(Language language, string name)
    {
        await ClientPackages.PrepareAsync();
        await using var root = SharedCluster.Connect(cluster.RootUrl);
        await using var worker = new Worker(language, new WorkerSettings([await cluster.Run($"app add {name}")], Ttl: 3600));
        await cluster.Run($"app budget {name} streams=2");
        var (holder, token) = await worker.HoldAsync(name);
        var waiters = Enumerable.Range(0, 20).Select(_ => worker.RunAsync("lock", name)).ToList();
        var queue = await Eventually.Returns(
            () => root.KeyValues.GetRangeAsync(KeyRange.Prefix($"locks/{name}/"), null, Token), static keys => keys.Count == 21);

        await root.KeyValues.DeleteAsync(queue.KeyValues.Single(key => key.CreateRevision == token).Key, null, Token);

        await worker.DoAsync("lost", holder);
        Assert.Equal($"{queue.KeyValues.Select(static key => key.CreateRevision).Order().ElementAt(1)}", await await Task.WhenAny(waiters));
    }
}
