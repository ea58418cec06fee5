using Coordination.AspNetCore;
using Coordination.Client.Hosting;
using Coordination.Testing;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

/// <summary>Serves requests and sends messages while the store is away, and after it has returned.</summary>
[Trait("Tier", "System")]
public sealed class StoreOutageTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    [Fact]
    public async Task Pages_are_served_and_limited_by_each_instance_and_shared_again_afterwards()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await cluster.StopMemberAsync(0);
        await using var instance = await Start(cluster.ConnectionString, "", static services => services
            .ConfigureAll<CoordinationOutputCacheOptions>(static options => options.Timeout = Short)
            .ConfigureAll<CoordinationRateLimiterOptions>(static options => options.Timeout = Short));

        // A hundred requests that waited for the timeouts of reading and writing would take longer.
        await Parallel.ForAsync(0, 100, new ParallelOptions { MaxDegreeOfParallelism = 1 }, async (_, _) =>
            Assert.NotEmpty(await instance.Http.GetStringAsync("/page/a", Token))).WaitAsync(100 * Short, Token);
        var responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => instance.Http.GetAsync("/limited", Token)));
        Assert.Equal(5, responses.Count(static response => response.IsSuccessStatusCode));

        await cluster.StartMemberAsync(0, Token);
        await Eventually.Holds(async () =>
            await instance.Http.GetStringAsync("/page/a", Token) == await instance.Http.GetStringAsync("/page/a", Token));
        await Eventually.Holds(async () =>
        {
            await instance.Http.GetStringAsync($"/limited?customer={Guid.NewGuid()}", Token);
            return (await cluster.Client.KeyValues.GetRangeAsync(KeyRange.Prefix("rate-limits/api/"), cancellationToken: Token)).Count > 0;
        });
    }

    [Fact]
    public async Task Clients_get_the_messages_of_their_own_instance_and_miss_none_of_others_after_a_restart()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using var patient = await Start(cluster.ConnectionString, "");
        await using var receiver = await Start(cluster.ConnectionString, "");
        await using var early = await ChatClient.Connect(receiver);
        await cluster.StopMemberAsync(0);
        await using var hasty = await Start(cluster.ConnectionString, "", static services =>
            services.Configure<CoordinationSettings>(static client => (client.RequestTimeout, client.AttemptTimeout) = (Short, Short)));
        await using var late = await ChatClient.Connect(hasty);

        await Assert.ThrowsAnyAsync<CoordinationException>(() => hasty.Hub.Clients.All.SendAsync("say", "local", Token));
        Assert.Equal("local", await late.Read());
        await Assert.ThrowsAsync<UnavailableException>(
            () => hasty.Services.GetRequiredService<IOutputCacheStore>().EvictByTagAsync("pages", Token).AsTask());
        using var strict = new CoordinationRateLimiter(
            hasty.Services.GetRequiredService<CoordinationClient>().Root, "strict",
            new CoordinationRateLimiterOptions { PermitLimit = 5, Window = Patience, RejectsWithoutStore = true });
        Assert.False((await strict.AcquireAsync(1, Token)).IsAcquired);

        string[] texts = [.. Enumerable.Range(0, 50).Select(static i => $"{i}")];
        var sending = Task.WhenAll(texts.Append("end").Select(text => patient.Hub.Clients.Client(early.Id).SendAsync("say", text, Token)));
        await cluster.StartMemberAsync(0, Token);
        await sending;
        Assert.Equal(texts, await early.ReadToEnd());

        // An instance that has started without the store begins to receive, too.
        var received = late.Read();
        await Eventually.Holds(async () =>
        {
            await patient.Hub.Clients.All.SendAsync("say", "again", Token);
            return received.IsCompleted;
        });
        Assert.Equal("again", await received);
    }
}
