using Coordination.Client;
using Coordination.Recipes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Ctl.Tests.Overview;

/// <summary><c>coordctl history</c> names the cause of each fault, also after members were killed.</summary>
[Trait("Tier", "System")]
public sealed class TimelineTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task History_names_each_cause_after_the_leader_was_killed_and_all_have_restarted()
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 3);

        // Followers record a crash only if a connection is refused before the election timeout. A busy machine needs a long timeout.
        await cluster.StartAllSteady(Cancelled);
        var all = string.Join(',', cluster.Urls);
        var patient = new CoordinationClientOptions { Endpoints = { new Uri(cluster.Url) }, RequestTimeout = TimeSpan.FromMinutes(1) };
        await using (var client = new CoordinationClient(patient))
        {
            await InjectFaultsAsync(client);
        }

        var doctor = await CtlProgram.Try(CtlProgram.Path, all, ["doctor"]);
        Assert.Contains("The leader's work of elections/report failed 3 times", doctor.Output, StringComparison.Ordinal);
        await CtlProgram.RunUntil("expired", all, "history", "locks/a");
        var before = await ReadAsync(all, "locks/a");
        Assert.Equal(["released", "removed by another client", "expired: its lease was not renewed"], before.Select(static row => row[5]));
        Assert.Equal([before[2]], await ReadAsync(all, "a", "--at", before[2][1]));
        Assert.Equal(before, await ReadAsync(all, "locks/a/read"));
        Assert.Contains("TZ=CET-1CEST is unknown", await ReadNotesAsync(all, "CET-1CEST"), StringComparison.Ordinal);
        Assert.DoesNotContain("TZ=", await ReadNotesAsync(all, "UTC"), StringComparison.Ordinal);
        Assert.Equal("released", (await ReadAsync(all, "locks/slash//")).Single()[5]);
        Assert.Equal("full", (await ReadAsync(all, "shop/run")).Single()[2]);
        Assert.Equal("earlier", (await ReadAsync(all, "shop/run/")).Single()[2]);
        var sharded = await CtlProgram.Try(CtlProgram.Path, all, ["history", "outbox"]);
        Assert.Contains("ask for elections/outbox/.shards/INDEX", sharded.Errors, StringComparison.Ordinal);

        var leader = (await ReadAsync(all, ".cluster")).Last(static row => row[5] == "still leads")[2];
        var killed = leader[^1] - '0';
        await cluster.Kill(killed, Cancelled);
        await CtlProgram.RunUntil("crashed: its process ended", cluster.Urls[(killed + 1) % 3], "history", ".cluster");
        await Task.WhenAll(cluster.Stop((killed + 1) % 3, Cancelled), cluster.Stop((killed + 2) % 3, Cancelled));
        await cluster.StartAll(Cancelled);

        Assert.Equal(before.Select(static row => row[2..]), (await ReadAsync(all, "locks/a")).Select(static row => row[2..]));
        Assert.Equal(
            [.. Enumerable.Repeat("failed: IOException: No space left.", 3), "released"],
            (await ReadAsync(all, "elections/report")).Select(static row => row[5]));
    }

    private static async Task InjectFaultsAsync(CoordinationClient client)
    {
        var timeToLive = TimeSpan.FromMinutes(10);
        var mutex = new DistributedMutex(client.Root, "locks/a", new LockOptions { TimeToLive = timeToLive });
        await (await mutex.AcquireAsync(Cancelled)).DisposeAsync();
        await using var removed = await mutex.AcquireAsync(Cancelled);
        await client.KeyValues.DeleteAsync(removed.Key, cancellationToken: Cancelled);
        await Eventually.Succeeds(
            async () =>
            {
                var lease = (await client.Leases.GrantAsync(TimeSpan.FromSeconds(3), cancellationToken: Cancelled)).Id;
                await client.KeyValues.PutAsync($"locks/a/{lease}", "frozen", new PutOptions { Lease = lease }, Cancelled);
            },
            WaitOptions.Despite<LeaseNotFoundException>());

        var holder = (await client.Leases.GrantAsync(timeToLive, cancellationToken: Cancelled)).Id;
        foreach (var (name, value) in new[] { ("locks/slash/", ""), ("shop/run", "earlier"), ("elections/shop/run", "full") }
            .Append(("elections/outbox/.shards/0", "owner")))
        {
            await client.KeyValues.PutAsync($"{name}/{holder}", value, new PutOptions { Lease = holder }, Cancelled);
        }

        await client.Leases.RevokeAsync(holder, Cancelled);

        var runs = 0;
        using var service = new LeaderService(
            new Election(client.Root, "elections/report", new ElectionOptions { TimeToLive = timeToLive }), "web",
            (_, _) => ++runs <= 3 ? throw new IOException("No space left.") : Task.CompletedTask, NullLogger<LeaderService>.Instance,
            new LeaderServiceOptions { RetryDelay = TimeSpan.Zero });
        await service.StartAsync(Cancelled);
        await service.ExecuteTask!;
    }

    private static async Task<string> ReadNotesAsync(string endpoints, string zone) => (await ProgramRun.Expect(
        "env", [$"TZ={zone}", CtlProgram.Path, $"--endpoints={endpoints}", .. CtlProgram.Patience, "history", "locks/a"],
        TimeSpan.FromMinutes(1), Cancelled)).Errors;

    private static async Task<string[][]> ReadAsync(string endpoints, params string[] arguments) =>
        [.. (await CtlProgram.Run(endpoints, ["history", .. arguments])).TrimEnd().Split('\n').Select(static line => line.Split('\t'))];
}
