using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Recipes;
using Microsoft.Extensions.Logging.Abstractions;
using static Coordination.Server.Tests.Restoring.RestoreSteps;

namespace Coordination.Server.Tests.Restoring;

/// <summary>Follows a registry as the proxy, DNS and .NET's service discovery do.</summary>
[Trait("Tier", "System")]
public sealed class RestoredInstanceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restored_instance_is_used_only_after_its_lease_was_renewed(bool isTakeover)
    {
        await using var cluster = EmbeddedCluster.NotStarted();
        var url = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
        cluster.Configure = options =>
            options.Name == "n1" ? options with { ListenClientUrls = [url], RaiseRevisions = options.ForceNewCluster } : options;
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        await using var client = new CoordinationClient(url.ToString());
        var running = await RegisterAsync(client, "running");
        var stopped = await RegisterAsync(client, "stopped");
        await SaveAsync(cluster);
        await StopAsync(cluster, "n1", "n2", "n3");
        string[] members = isTakeover ? ["n1"] : [.. cluster.Names];
        await Task.WhenAll(members.Select(name => isTakeover ? cluster.StartAloneAsync(name) : RestoreAsync(cluster, name)));

        var copy = new RegistryCopy("", ServiceRegistry.PrefixDefault, RegistryCopy.KeepDefault, TimeProvider.System, NullLogger.Instance);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var following = new RegistryFollower(copy, client.Root, TimeProvider.System, NullLogger.Instance).RunAsync(stop.Token);
        await Eventually.Holds(() => copy.Current.IsLive);
        Assert.Equal("running:Critical stopped:Critical", Describe(copy.Current));

        await client.Leases.RenewAsync(running, Token);
        await RegisterAsync(client, "new");
        const string Expected = "new:Passing running:Passing stopped:Critical";
        await Eventually.Holds(() => Describe(copy.Current) == Expected);

        await StopAsync(cluster, members);
        await Task.WhenAll(members.Select(cluster.StartAsync));
        Assert.Equal(Expected, Describe(await RegistryFollower.ReadOnceAsync(client.Root, ServiceRegistry.PrefixDefault, Token)));

        // More leases than fit into one request.
        LeaseId[] unknown = [.. Enumerable.Range(1, 2000).Select(static id => new LeaseId(id))];
        Assert.Equal([.. unknown, stopped], await client.Leases.FindUnconfirmedAsync([.. unknown, running, stopped], Token));

        await client.Leases.RevokeAsync(stopped, Token);
        await Eventually.Holds(() => copy.Current.Unconfirmed.IsEmpty);
        Assert.Equal("new:Passing running:Passing", Describe(copy.Current));
        await stop.CancelAsync();
        await following;
    }

    /// <summary>A restore raises the revision and compacts, which must not look like deletions.</summary>
    [Fact]
    public async Task Running_readers_take_each_restore_for_a_data_loss_and_keep_the_instances_that_the_backup_lacks()
    {
        await using var cluster = EmbeddedCluster.NotStarted(members: 1);
        var url = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
        var clock = new OperatorClock();
        cluster.Configure = options => options with { ListenClientUrls = [url], TimeProvider = clock };
        await cluster.StartAsync("n1");
        await using var client = new CoordinationClient(url.ToString());
        await SaveAsync(cluster);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        RegistryCopy[] copies = [CreateCopy(), CreateCopy()];
        var following = Task.WhenAll(Follow(copies[0], service: null), Follow(copies[1], "web"));
        await using var feed = PrefixFeed.FollowAsync(client.Root, "unused/", Token).GetAsyncEnumerator(Token);
        await feed.MoveNextAsync();

        foreach (var (id, known) in new[] { ("first", "first:Passing"), ("second", "first:Passing second:Passing") })
        {
            await RegisterAsync(client, id);
            await Eventually.Holds(() => copies.All(copy => copy.Current.Services.ContainsKey("web") && Describe(copy.Current) == known));
            await StopAsync(cluster, "n1");
            clock.Skipped += TimeSpan.FromMinutes(1);
            await RestoreAsync(cluster, "n1", raisesRevisions: true);

            await Eventually.Holds(() => copies.All(static copy => copy.Current.Keys?.Count == 0));
            Assert.All(copies, copy => Assert.Contains(("web", id), copy.Current.Kept));
            Assert.All(copies, copy => Assert.Equal(known, Describe(copy.Current)));
            Assert.True(await feed.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1), Token) && feed.Current.HasLostData);
        }

        await stop.CancelAsync();
        await following;

        static RegistryCopy CreateCopy() =>
            new("", ServiceRegistry.PrefixDefault, TimeSpan.FromHours(1), TimeProvider.System, NullLogger.Instance);

        Task Follow(RegistryCopy copy, string? service) =>
            new RegistryFollower(copy, client.Root, TimeProvider.System, NullLogger.Instance) { Service = service }.RunAsync(stop.Token);
    }

    private static string Describe(RegistryState state) =>
        string.Join(' ', state.Services["web"].Values.Select(static instance => $"{instance.Id}:{instance.Health}"));

    private static async Task<LeaseId> RegisterAsync(CoordinationClient client, string id)
    {
        var lease = (await client.Leases.GrantAsync(TimeSpan.FromHours(1), cancellationToken: Token)).Id;
        await client.KeyValues.PutAsync($"services/web/{id}", """{"address":"127.0.0.1"}""", new PutOptions { Lease = lease }, Token);
        return lease;
    }

    /// <summary>Skips the time that an operator needs. Readers tell restores apart by the clock, and this test is too fast.</summary>
    private sealed class OperatorClock : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Skipped;
    }
}
