using Coordination.Recipes.Tests.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes.Tests.Facade;

/// <summary>The short names of applications mean the same as the full names of the recipes' classes.</summary>
public sealed class CoordinationClientExtensionsTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_lock_excludes_the_mutex_with_its_full_name(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var mutex = new DistributedMutex(client.Root, "locks/report");
        var handle = await client.Locks.AcquireAsync("report", cancellationToken: Cancelled);

        Assert.Null(await mutex.TryAcquireAsync(cancellationToken: Cancelled));
        await using var inOther = await client.InNamespace("other/").Locks.AcquireAsync("report", cancellationToken: Cancelled);
        await handle.DisposeAsync();
        await using var next = await mutex.AcquireAsync(Cancelled);
        Assert.Null(await client.Locks.TryAcquireAsync("report", cancellationToken: Cancelled));
        await Assert.ThrowsAsync<LockLostException>(() => handle.PutAsync("state", "late", Cancelled));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_leader_is_that_of_the_election_with_the_full_name(ServerKind kind)
    {
        await using var client = servers.Connect(kind);

        await using var leadership = await client.Elections.CampaignAsync("mail", "me", cancellationToken: Cancelled);

        var leader = await new Election(client.Root, "elections/mail").FindLeaderAsync(Cancelled);
        Assert.Equal(leadership.FencingToken, leader!.FencingToken);
        Assert.Equal(leader, await client.Elections.FindLeaderAsync("mail", Cancelled));
        Assert.Equal(leader, await client.Elections.WatchAsync("mail", Cancelled).FirstAsync(Cancelled));
        Assert.True((await client.KeyValues.When(leadership.HeldCondition).CommitAsync(Cancelled)).Succeeded);
    }

    [Fact]
    public async Task A_full_name_is_refused_because_it_would_be_another_lock()
    {
        await using var client = new CoordinationClient("127.0.0.1:1");

        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => client.Locks.AcquireAsync("locks/report", null, Cancelled));

        Assert.StartsWith("The prefix locks/ is added to the name: write 'report'.", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => client.Elections.CampaignAsync("elections/a", "me", null, Cancelled));
        await Assert.ThrowsAsync<ArgumentException>(() => client.Queues.EnqueueAsync("queues/a", "tea", null, Cancelled));
    }

    [Theory]
    [InlineData("elections/", "mail", "elections/mail", "me", true)]
    [InlineData("elections/", "elections/mail", "mail", "me", true)]
    [InlineData("elections/", "elections/mail", "mail", "", false)]
    [InlineData("elections/", "elections/mail", "mail/daily", "me", false)]
    [InlineData("elections/", "mail/eu", "elections/mail/eu", "me", true)]
    [InlineData("locks/", "mail", "locks/mail", "", true)]
    [InlineData("locks/", "locks/mail", "mail", "", true)]
    [InlineData("locks/", "locks/mail", "mail", "me", false)]
    public async Task The_same_name_with_and_without_the_prefix_is_reported(
        string prefix, string name, string used, string value, bool isReported)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var log = new CategoryLog<Election>();
        await using var other = await new Election(client.Root, used).CampaignAsync(value, Cancelled);

        await ShortNames.WarnOfNamesakeAsync(client.Root, prefix, name, log, Cancelled);

        Assert.Equal(isReported, log.Messages.Reader.TryRead(out _));
    }

    [Theory]
    [InlineData("mail", false)]
    [InlineData("queues/mail", true)]
    public async Task A_queue_of_a_host_with_a_repeated_prefix_is_reported(string name, bool isReported)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var log = new CategoryLog<DistributedQueue>();
        var services = new ServiceCollection().AddSingleton(client).AddSingleton<ILoggerFactory>(log).AddLogging();
        services.AddDistributedQueue<string>(name);
        await using var provider = services.BuildServiceProvider();

        provider.GetRequiredKeyedService<DistributedQueue>(name);

        Assert.Equal(isReported, log.Messages.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_leader_of_both_names_is_not_reported()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var log = new CategoryLog<Election>();
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromMinutes(5), Cancelled);
        var election = new Election(client.Root, "elections/mail/eu");
        await using var full = await election.CampaignWithSessionAsync(session, "me", Cancelled);
        await using var literal = await new Election(client.Root, "mail/eu").CampaignWithSessionAsync(session, "me", Cancelled);

        await election.WarnOfNamesakeAsync(log, Cancelled);

        Assert.False(log.Messages.Reader.TryRead(out _));
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_message_counts_as_failed_without_an_acknowledgement_unless_the_loop_was_cancelled(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        using var queue = new DistributedQueue(client.Root, "queues/mail");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        await client.Queues.EnqueueAsync("mail", "hello", cancellationToken: Cancelled);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var _ in client.Queues.ReceiveAsync("mail", stop.Token))
            {
                await stop.CancelAsync();
            }
        });
        Assert.Equal(new QueueCounts(Ready: 1, Claimed: 0, Delayed: 0, Dead: 0), await queue.GetCountsAsync(Cancelled));

        Assert.Equal(1, (await client.Queues.ReceiveAsync("mail", Cancelled).FirstAsync(Cancelled)).Attempt);
        Assert.Equal(new QueueCounts(Ready: 0, Claimed: 0, Delayed: 1, Dead: 0), await queue.GetCountsAsync(Cancelled));
    }
}
