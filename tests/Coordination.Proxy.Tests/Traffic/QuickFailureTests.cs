using Coordination.Proxy.Tests.EndToEnd;
using Coordination.ServiceDiscovery;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Proxy.Tests.Traffic;

/// <summary>Fast headers must not attract requests to an instance whose responses fail.</summary>
public sealed class QuickFailureTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("Tier", "System")]
    [InlineData("breaks", 20)]
    [InlineData("stalls", 40)]
    [InlineData("refuses", 100)]
    public async Task It_gets_few_of_200_requests(string fault, int failuresMax)
    {
        await using var good = await FaultyInstance.StartAsync("a");
        await using var bad = await Backend.StartAsync("bad", async context =>
        {
            (context.Response.StatusCode, context.Response.ContentLength) = fault == "refuses" ? (404, 1) : (200, 100);
            await context.Response.WriteAsync("x");
            await (fault == "stalls" ? Backend.NeverRespond(context) : Task.CompletedTask);
        });
        good.Fail(InstanceFault.Slow);
        await Task.WhenAll(new[] { good.Of(fault), good.Of(fault) with { Id = "b" }, bad.Of(fault) }
            .Select(one => new ServiceRegistry(store.Client.Root).RegisterForLeaseAsync(one, LeaseId.None, Token)));
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await using var application = FiveCommandSite.BuildCaller(store.Client);

        // A cold process begins with a burst of requests.
        await Load(seconds: 3);

        Assert.All(await Load(seconds: 10), results => Assert.InRange(results.Count(static one => one.Body is null), 0, failuresMax));

        Task<(string? Body, TimeSpan Latency)[][]> Load(int seconds) => Task.WhenAll(
            new[] { $"{proxy.Client.BaseAddress}{fault}/", $"http://{fault}/" }.Select(url => FixedRateLoad.RunAsync(
                application.GetRequiredService<HttpClient>(), new Uri(url), 20, TimeSpan.FromSeconds(seconds), Token)));
    }

    [Theory]
    [InlineData(100L, 4, true)]
    [InlineData(100L, 1, false)]
    [InlineData(1_000_000L, 60, false)]
    [InlineData(null, 60, false)]
    public void A_cancelled_download_or_stream_is_no_failure(long? length, int seconds, bool isFailure)
    {
        using var response = new HttpResponseMessage();
        response.Content.Headers.ContentLength = length;

        var body = PendingBody.Find(response, CallOutcome.Success, TimeSpan.Zero)!.Value;

        Assert.Equal(isFailure, body.End(isBroken: false, isCancelled: true, TimeSpan.FromSeconds(seconds)).Outcome.IsFailure());
    }

    [Fact]
    public async Task A_response_that_the_application_does_not_read_ends_once_and_stays_readable()
    {
        await using var instance = await FaultyInstance.StartAsync("abc");
        using var client = new HttpClient();
        using var response = await client.GetAsync(new Uri($"http://{instance.EndPoint}"), HttpCompletionOption.ResponseHeadersRead, Token);
        var (time, ends) = (new FakeTimeProvider(), new List<bool>());
        await ObservedResponse.AttachAsync(response, (isBroken, isCancelled) => ends.Add(isBroken || isCancelled), time);

        time.Advance(TimeSpan.FromSeconds(5));

        Assert.Single(ends);
        Assert.Equal((3, "abc"), (response.Content.Headers.ContentLength, await response.Content.ReadAsStringAsync(Token)));
        Assert.Equal([false], ends);
    }
}
