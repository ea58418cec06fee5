using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Recipes;
using static Coordination.Ctl.Tests.Applications.SharedCluster;

namespace Coordination.Ctl.Tests.Applications;

public sealed class BudgetCommandTests(SharedCluster cluster) : IClassFixture<SharedCluster>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_command_in_a_refusal_raises_the_budget()
    {
        await using var shop = Connect(await cluster.Run("app add shop"));
        await shop.Leases.GrantAsync(Hour, cancellationToken: Token);
        var table = await cluster.Run("app budget shop leases=1 routes=7 watches=unlimited");
        Assert.Equal(
            "leases 1 1 0|bytes 0 64MiB 0|history 0 128MiB 0|streams 0 1000 0|watches 0 unlimited 0|routes - 7 -",
            table.Replace('\t', ' ').Replace('\n', '|'));
        var owner = await shop.KeyValues.GetAsync("services/.app-shop", cancellationToken: Token);
        Assert.Contains("\"maxRoutes\":7", $"{owner.KeyValue!.Value}", StringComparison.Ordinal);

        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => shop.Leases.GrantAsync(Hour, cancellationToken: Token));
        await cluster.Run(refusal.Message.Split('\'')[^2]["coordctl ".Length..]);
        await shop.Leases.GrantAsync(Hour, cancellationToken: Token);

        var listed = JsonNode.Parse(await cluster.Run("app list -w json"))!.AsArray()
            .Single(static one => $"{one!["application"]}" == "shop")!;
        Assert.Equal("2 1 active 8", $"{listed["leases"]} {listed["refusals"]} {listed["state"]} {listed["grants"]!.AsArray().Count}");
        Assert.Contains("\nleases\t2\t2\t1\n", await cluster.Run("app show shop"), StringComparison.Ordinal);
        var doctor = await CtlProgram.Try(CtlProgram.Path, cluster.RootUrl, ["doctor"]);
        Assert.Contains("shop uses 100% of its budget 'leases'", doctor.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_eviction_frees_leaked_leases_and_by_force_locks_but_keeps_data_and_timers()
    {
        await using var root = Connect(cluster.RootUrl);
        await using var rogue = Connect(await cluster.Run("app add rogue lock common"));
        await using var waiter = Connect(await cluster.Run("app add waiter --no-defaults lock common"));
        await using var held = await rogue.Locks.AcquireAsync("common", new() { TimeToLive = Hour }, Token);
        var waiting = waiter.Locks.AcquireAsync("common", cancellationToken: Token);
        var leaked = await rogue.Leases.GrantAsync(Hour, cancellationToken: Token);
        var delay = await rogue.Leases.GrantAsync(Hour, cancellationToken: Token);
        await rogue.KeyValues.PutAsync("locks/rogue.delay", "{}", new() { Lease = delay.Id }, Token);
        await rogue.KeyValues.PutAsync("rogue/data", "kept", null, Token);
        await rogue.Queues.EnqueueAsync("rogue", "later", new() { Delay = Hour }, Token);
        var clock = await rogue.KeyValues.GetAsync("queues/rogue/clock", cancellationToken: Token);

        Assert.Matches("Revoked leases: 1. .* until they end: 1,", await cluster.Run("app evict rogue"));
        Assert.False(waiting.IsCompleted);
        Assert.Contains("evicted. Revoked leases: 1.", await cluster.Run("app evict rogue --force"), StringComparison.Ordinal);

        await (await waiting).DisposeAsync();
        Assert.Null(await root.Leases.FindAsync(leaked.Id, Token));
        Assert.NotNull(await root.Leases.FindAsync(delay.Id, Token));
        Assert.NotNull(await root.Leases.FindAsync(new LeaseId((long)JsonNode.Parse($"{clock.KeyValue!.Value}")!["lease"]!), Token));
        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => rogue.Queues.EnqueueAsync("rogue", "", null, Token));
        Assert.EndsWith("'coordctl app admit rogue'", refusal.Message, StringComparison.Ordinal);
        await cluster.Run("app admit rogue");
        Assert.Equal("kept", $"{(await rogue.KeyValues.GetAsync("rogue/data", cancellationToken: Token)).KeyValue!.Value}");
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Adopted_users_and_proxies_get_no_budget()
    {
        await cluster.Run("user add legacy:old");
        await cluster.Run("app add legacy --adopt");
        await cluster.Run("app add edge role proxy");

        foreach (var name in new[] { "legacy", "edge" })
        {
            Assert.All((await cluster.Run($"app budget {name}")).Split('\n'), static row => Assert.Equal("unlimited", row.Split('\t')[2]));
        }
    }
}
