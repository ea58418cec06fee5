using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>The doctor's verdict on real locks. Their clock is behind, so that they look old without a wait.</summary>
public sealed class StuckLockTests(SharedServer server) : IClassFixture<SharedServer>
{
    private static readonly LockOptions Old = new() { TimeProvider = new LateClock() };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_flows_that_wait_for_each_other_are_reported_until_one_gives_up()
    {
        await using var client = new CoordinationClient(server.Url);
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var start = new TaskCompletionSource();
        var flows = (First: Transfer("a", "b", giveUp.Token), Second: Transfer("b", "a", Token));
        await AwaitPublished(client, "a", "b");
        start.SetResult();

        var summary = await Eventually.Returns(FindSummaries, static found => found.Contains("deadlock", StringComparison.Ordinal));

        Assert.Matches(@"^Suspected deadlock: .+ holds locks/a and waits for locks/b; .+ holds locks/b and waits for locks/a\.$", summary);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => flows.First);
        await flows.Second;
        Assert.Empty(await FindSummaries());

        async Task Transfer(string from, string to, CancellationToken token)
        {
            await using var outer = await client.Locks.AcquireAsync(from, Old, token);
            await start.Task;
            await using var inner = await client.Locks.AcquireAsync(to, Old, token);
        }
    }

    [Fact]
    public async Task Of_several_long_holds_only_the_one_that_blocks_beyond_its_limit_is_reported()
    {
        await using var client = new CoordinationClient(server.Url);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var (limited, kept) = (Old with { MaxHoldTime = TimeSpan.FromMinutes(1) }, Old with { MaxHoldTime = Timeout.InfiniteTimeSpan });
        var pool = new DistributedSemaphore(client.Root, "locks/pool", 2, limited);

        // Each hold has a flow of its own, so that the waiters below do not wait for themselves.
        await using var leaked = await Task.Run(() => client.Locks.AcquireAsync("leaked", limited, Token));
        await using var singleton = await Task.Run(() => client.Locks.AcquireAsync("singleton", kept, Token));
        await using var permit = await Task.Run(() => pool.AcquireAsync(Token));
        await AwaitPublished(client, "leaked", "singleton", "pool");
        await using var newPermit = await new DistributedSemaphore(client.Root, "locks/pool", 2).AcquireAsync(Token);
        Task[] waiters = [.. ((string[])["leaked", "singleton", "pool"]).Select(name => client.Locks.AcquireAsync(name, Old, stop.Token))];
        await Eventually.Equal(7, async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("locks/"), cancellationToken: Token)).KeyValues.Count);

        Assert.Matches(@"^Lock locks/leaked has been held for 1h0m .* maximum hold time, and has 1 waiter\.$", await FindSummaries());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiters));
    }

    private static Task AwaitPublished(CoordinationClient client, params string[] names) => Task.WhenAll(names.Select(
        name => Eventually.Holds(async () => await client.Locks.FindHolderAsync(name, Token) is { AcquiredAt: not null })));

    /// <summary>Returns a line for each finding about a lock.</summary>
    private async Task<string> FindSummaries()
    {
        var report = await CtlProgram.Try(CtlProgram.Path, server.Url, ["doctor", "--observe=100ms", "-w=json"]);
        return string.Join('\n', (JsonNode.Parse(report.Output)!["findings"]?.AsArray() ?? [])
            .Where(static finding => $"{finding!["subject"]}".StartsWith("locks/", StringComparison.Ordinal))
            .Select(static finding => finding!["summary"]));
    }

    private sealed class LateClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
    }
}
