using Coordination.Recipes.Tests.Servers;

#pragma warning disable CS0618 // Tests the old names.

namespace Coordination.Recipes.Tests;

/// <summary>Programs that were written for release 0.1 use members that have better names now.</summary>
public sealed class ReleasedNamesTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Old_names_of_locks_and_elections_still_work()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var handle = await new DistributedMutex(client.Root, "lock").AcquireAsync(Cancelled);
        await using var leadership = await new Election(client.Root, "election").CampaignAsync("me", Cancelled);

        var written = await client.KeyValues.When(handle.IsHeld, leadership.IsLeader).Then(Operation.Put("a", "b")).CommitAsync(Cancelled);

        Assert.True(written.Succeeded);
        Assert.Equal(handle.FencingToken, handle.Token);
        Assert.Equal(leadership.FencingToken, leadership.Epoch);
        Assert.Equal(leadership.FencingToken, (await new Election(client.Root, "election").FindLeaderAsync(Cancelled))!.Epoch);
    }

    [Fact]
    public async Task Old_names_of_queues_still_work()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var queue = new DistributedQueue(client.Root, "queue");
        await using var consumer = queue.OpenConsumer();
        await queue.EnqueueAsync("a", cancellationToken: Cancelled);

        await (await consumer.ReceiveAsync(Cancelled)).GiveUpAsync(Cancelled);

        Assert.True(await queue.ReviveAsync((await queue.GetDeadLettersAsync(Cancelled)).Single(), cancellationToken: Cancelled));
    }

    [Fact]
    public async Task Old_names_of_gray_releases_still_work()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var document = new ConfigurationDocument(client.Root, "config");

        await document.TryOutAsync("a", new Dictionary<string, IReadOnlyList<string>> { ["zone"] = ["north"] }, Cancelled);

        Assert.Equal(1, await document.PromoteAsync(Cancelled));
        Assert.Equal(1, await document.WithdrawAsync(Cancelled));
    }

    [Fact]
    public void Old_names_of_records_still_work()
    {
        var member = new Member("a", "", JoinedAt: 3) with { JoinedAt = 4 };
        var lease = new LeaseStatus(new LeaseId(1), Granted: TimeSpan.FromSeconds(5), TimeSpan.Zero, []);

        Assert.Equal((4, 4), (member.JoinRevision, member.JoinedAt));
        Assert.Equal(lease.TimeToLive, lease.Granted);
    }
}
