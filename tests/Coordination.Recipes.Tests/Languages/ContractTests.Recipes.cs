using Coordination.Formats;
using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Locks;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Node and Python follow the rules of the .NET recipes, which are the other party in these tests.</summary>
public sealed partial class ContractTests
{
    public static TheoryData<Language> Scripts => [Language.Node, Language.Python];

    [Theory, MemberData(nameof(Scripts))]
    public async Task A_leader_holds_a_thousand_locks_with_one_connection_and_no_further_thread(Language language)
    {
        await using var worker = new Worker(language, new WorkerSettings(cluster.Servers.Urls));
        var (leadership, _) = await worker.HoldAsync($"many-{language}", "campaign");
        var threads = worker.CountThreads();

        var locks = await Task.WhenAll(Enumerable.Range(0, 1000).Select(name => worker.HoldAsync($"many-{language}/{name}")));

        await Eventually.Holds(() => worker.CountConnections() == 1 && worker.CountThreads() <= threads);
        Assert.True(await worker.GetRemainingAsync(leadership) > 0);
        await Client.KeyValues.DeleteAsync(Assert.Single(await ReadQueueAsync($"locks/many-{language}/999/")).Key, null, Cancelled);
        await worker.DoAsync("lost", locks[999].Id);
        await worker.CloseAsync();
        Assert.Empty(await ReadQueueAsync($"locks/many-{language}/"));
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task A_lock_delay_follows_a_loss_but_not_a_release(Language language)
    {
        var (worker, name) = (cluster[language], $"delayed-{language}");
        await worker.DoAsync("release", (await worker.HoldAsync(name, "delayed")).Id);
        Assert.Empty(await ReadQueueAsync($"locks/{name}"));

        var (id, _) = await worker.HoldAsync(name, "delayed");
        await Client.Leases.RevokeAsync(Assert.Single(await ReadQueueAsync($"locks/{name}/")).Lease, Cancelled);
        await worker.DoAsync("release", id);
        Assert.Null(await Client.Locks.TryAcquireAsync(name, TimeSpan.Zero, cancellationToken: Cancelled));
        await Client.KeyValues.DeleteAsync($"locks/{name}.delay", null, Cancelled);

        await using var lost = await Client.Locks.AcquireAsync(name, new LockOptions { LockDelay = TimeSpan.FromHours(1) }, Cancelled);
        await Client.Leases.RevokeAsync(Assert.Single(await ReadQueueAsync($"locks/{name}/")).Lease, Cancelled);
        Assert.Equal("held", await worker.RunAsync("try", name, "0"));
        var waiting = worker.HoldAsync(name);
        await LineOf.AwaitLength(Client.Root, $"locks/{name}/", 1);
        var timer = Assert.Single(await ReadQueueAsync($"locks/{name}.delay")).Lease;
        Assert.False(waiting.IsCompleted);
        await Client.Leases.RevokeAsync(timer, Cancelled);
        await worker.DoAsync("release", (await waiting).Id);
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Priorities_handovers_and_drains_choose_the_announced_leader(Language language)
    {
        await using var worker = new Worker(language, new WorkerSettings(cluster.Servers.Urls));
        var name = $"ranked-{language}";
        var election = new Election(Client.Root, $"elections/{name}");
        await using var first = await election.CampaignAsync("first", Cancelled);
        foreach (var (priority, order) in new[] { ("0", "first 0"), ("1", "first 1 0"), ("2", "first 2 1 0") })
        {
            worker.Begin("lead", name, priority);
            await Eventually.Equal(
                order, async () => string.Join(' ', (await ReadQueueAsync($"elections/{name}/")).Select(static key => key.Value)));
        }

        await first.DisposeAsync();
        await Eventually.Equal("2", () => worker.RunAsync("announced", name));
        await election.HandOverAsync("0", TimeSpan.FromMinutes(1), Cancelled);
        await Eventually.Equal("0", () => worker.RunAsync("announced", name));
        await new ServiceRegistry(Client.Root).UpdateAsync(name, "0", static one => one with { IsDraining = true }, Cancelled);
        var next = await Eventually.Returns(() => worker.RunAsync("announced", name), static id => id is "1" or "2");
        await Client.KeyValues.PutAsync($"services/{name}/{next}/drained", "", null, Cancelled);
        await Eventually.Equal(next == "1" ? "2" : "1", () => worker.RunAsync("announced", name));
        await worker.CloseAsync();
        Assert.Empty(await ReadQueueAsync($"elections/{name}/"));
    }

    [Theory, MemberData(nameof(Scripts))]
    public async Task Discovery_follows_instances_splits_and_rollouts(Language language)
    {
        var (worker, name) = (cluster[language], $"split-{language}");
        Assert.Equal("unavailable", await worker.RunAsync("pick", name));
        await Client.KeyValues.PutAsync($"services/{name}/old", """{"address":"old","version":"1"}""", null, Cancelled);
        await Client.KeyValues.PutAsync($"services/{name}/new", """{"address":"new","version":"2"}""", null, Cancelled);
        await Eventually.Equal("new,old", () => worker.RunAsync("pick", name));

        var split = $$"""{ "services": { "{{name}}": { "split": [{ "version": "2", "weight": 1 }] } } }""";
        await new ConfigurationDocument(Client.Root, "config/proxy").PublishAsync(split, cancellationToken: Cancelled);
        await Eventually.Equal("new", () => worker.RunAsync("pick", name));

        var aborted = Rollout.Start("1", "2", new([50], 60, 200, 1, 50), DateTimeOffset.UtcNow) with { State = RolloutState.Aborted };
        await Client.KeyValues.PutAsync($"services-rollouts/{name}", aborted.Write(), null, Cancelled);
        Assert.Equal("old:0", await worker.RunAsync("instances", name));
        await Eventually.Equal("old", () => worker.RunAsync("pick", name));
    }

    [Theory]
    [InlineData(Language.Node, Language.DotNet), InlineData(Language.Python, Language.Node), InlineData(Language.DotNet, Language.Python)]
    public async Task The_next_process_revokes_the_leases_of_a_killed_one_but_not_of_a_frozen_one(Language crashing, Language next)
    {
        var name = $"crashed-{crashing}";
        var settings = new WorkerSettings(cluster.Servers.Urls, Ttl: 3600, SessionDirectory: Path.Combine(ClientPackages.Folder, name));
        await using (var holder = new Worker(crashing, settings))
        {
            await holder.HoldAsync(name);
            holder.Send(Signal.Stop);
            await using var early = new Worker(next, settings);
            Assert.Equal("held", await early.RunAsync("try", name, "200"));
        }

        await using var restarted = new Worker(next, settings);
        await restarted.HoldAsync(name);
    }
}
