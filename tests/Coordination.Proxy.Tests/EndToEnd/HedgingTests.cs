using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy;

namespace Coordination.Proxy.Tests.EndToEnd;

public sealed class HedgingTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly (string, string)[] Metadata = [("proxy.hedge", "50ms"), ("proxy.balancing", "round-robin")];
    private static readonly (string, string)[] HeldMetadata = [("proxy.hedge", HeldTimers.Duration), ("proxy.balancing", "round-robin")];

    private readonly HeldTimers _timers = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServiceRegistry Registry => new(store.Client.Root);

    [Fact]
    public async Task A_slow_read_is_answered_by_another_instance_and_cancelled_at_the_first()
    {
        SemaphoreSlim givenUp = new(0);
        await using var slow = await Backend.StartAsync("hedged-1", async context =>
        {
            await Backend.NeverRespond(context);
            givenUp.Release();
        });
        await using var quick = await Backend.StartAsync("hedged-2");
        await using var first = await Registry.RegisterAsync(slow.Of("hedged", HeldMetadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(quick.Of("hedged", HeldMetadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, time: _timers);

        for (var i = 0; i < 6; i++)
        {
            var before = slow.Requests;
            var response = await HedgeWhen(() => slow.Requests > before, proxy.Get("/hedged//some/thing?a=b"));
            Assert.Equal("hedged-2 //some/thing?a=b", response + "?a=b");
        }

        // The slow instance got every second request first, and all were cancelled.
        Assert.Equal(3, slow.Requests);
        for (var i = 0; i < 3; i++)
        {
            await givenUp.WaitAsync(Token);
        }
    }

    [Fact]
    public async Task Other_requests_than_reads_are_sent_once()
    {
        SemaphoreSlim arrived = new(0);
        TaskCompletionSource end = new();
        Task Answer(HttpContext context)
        {
            arrived.Release();
            return end.Task;
        }

        await using var one = await Backend.StartAsync("unhedged-1", Answer);
        await using var two = await Backend.StartAsync("unhedged-2", Answer);
        await using var first = await Registry.RegisterAsync(one.Of("unhedged", Metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(two.Of("unhedged", Metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        var posted = proxy.Client.PostAsync(new Uri("/unhedged/", UriKind.Relative), new StringContent("x"), Token);
        await arrived.WaitAsync(Token);
        var read = proxy.GetStatus("/unhedged/");
        await arrived.WaitAsync(Token);
        await arrived.WaitAsync(Token);

        // By the time the read was hedged twice, the other request would have been hedged as well.
        Assert.Equal(3, one.Requests + two.Requests);
        end.SetResult();
        Assert.Equal(200, (int)(await posted).StatusCode);
        Assert.Equal(200, await read);
    }

    [Fact]
    public async Task An_error_of_the_first_instance_waits_for_the_answer_of_the_second()
    {
        TaskCompletionSource asked = new();
        TaskCompletionSource failed = new();
        await using var bad = await Backend.StartAsync("better-1", async context =>
        {
            await asked.Task;
            context.Response.StatusCode = 500;
            await context.Response.CompleteAsync();
            failed.TrySetResult();
        });
        await using var good = await Backend.StartAsync("better-2", async context =>
        {
            asked.TrySetResult();
            await failed.Task;
            await context.Response.WriteAsync("good");
        });
        await using var first = await Registry.RegisterAsync(bad.Of("better", Metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(good.Of("better", Metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal("good", await proxy.Get("/better/"));
    }

    [Fact]
    public async Task A_hedged_request_counts_for_the_instance_that_responds_until_its_last_byte()
    {
        TaskCompletionSource end = new();
        await using var slow = await Backend.StartAsync("placed-1", Backend.NeverRespond);
        await using var quick = await Backend.StartAsync("placed-2", async context =>
        {
            await context.Response.WriteAsync("begun");
            await context.Response.Body.FlushAsync();
            await end.Task;
        });
        (string, string)[] metadata = [.. Metadata, ("proxy.concurrency.instance", "1")];
        await using var first = await Registry.RegisterAsync(slow.Of("placed", metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(quick.Of("placed", metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);
        await proxy.UntilDestinations("placed", 2);
        Assert.True(proxy.Services.GetRequiredService<IProxyStateLookup>().TryGetCluster("placed", out var cluster));
        var guard = proxy.Services.GetRequiredService<InstanceGuard>();
        bool IsFull(string id) => guard.LimiterOf(cluster.Destinations[id]).IsFull(1);

        using var response = await proxy.Client.GetAsync(
            new Uri("/placed/", UriKind.Relative), HttpCompletionOption.ResponseHeadersRead, Token);
        Assert.Equal((false, true), (IsFull("placed-1"), IsFull("placed-2")));

        end.SetResult();
        Assert.Equal("begun", await response.Content.ReadAsStringAsync(Token));
        await Eventually.Holds(() => !IsFull("placed-1") && !IsFull("placed-2"));
    }

    [Fact]
    public async Task A_slow_read_goes_to_the_next_instance_when_the_second_one_refuses_it()
    {
        var requests = 0;
        Task Answer(HttpContext context)
        {
            switch (Interlocked.Increment(ref requests))
            {
                case 1:
                    return Backend.NeverRespond(context);
                case 2:
                    context.Response.StatusCode = 503;
                    return Task.CompletedTask;
                default:
                    return context.Response.WriteAsync("good");
            }
        }

        await using var one = await Backend.StartAsync("refused-1", Answer);
        await using var two = await Backend.StartAsync("refused-2", Answer);
        await using var three = await Backend.StartAsync("refused-3", Answer);
        await using var first = await Registry.RegisterAsync(one.Of("refused", HeldMetadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(two.Of("refused", HeldMetadata), cancellationToken: Token);
        await using var third = await Registry.RegisterAsync(three.Of("refused", HeldMetadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, time: _timers);

        Assert.Equal("good", await HedgeWhen(() => Volatile.Read(ref requests) > 0, proxy.Get("/refused/")));
        Assert.Equal(3, requests);
    }

    [Theory]
    [InlineData(200, 429, 200)]
    [InlineData(500, 429, 429)]
    [InlineData(500, 503, 500)]
    [InlineData(429, 503, 429)]
    public async Task Without_a_success_the_best_response_is_used(int firstStatus, int secondStatus, int expected)
    {
        var requests = 0;
        TaskCompletionSource refused = new();
        async Task Answer(HttpContext context)
        {
            if (Interlocked.Increment(ref requests) == 1)
            {
                await refused.Task;
                context.Response.StatusCode = firstStatus;
                return;
            }

            context.Response.StatusCode = secondStatus;
            await context.Response.CompleteAsync();
            refused.TrySetResult();
        }

        var service = $"best-{firstStatus}-{secondStatus}";
        await using var one = await Backend.StartAsync($"{service}-1", Answer);
        await using var two = await Backend.StartAsync($"{service}-2", Answer);
        await using var first = await Registry.RegisterAsync(one.Of(service, Metadata), cancellationToken: Token);
        await using var second = await Registry.RegisterAsync(two.Of(service, Metadata), cancellationToken: Token);
        await using var proxy = await TestProxy.StartAsync(store.Url);

        Assert.Equal(expected, await proxy.GetStatus($"/{service}/"));
        Assert.Equal(2, requests);
    }

    /// <summary>Returns the response to a read. Its hedging delay ends when a condition holds.</summary>
    private async Task<string> HedgeWhen(Func<bool> isSlow, Task<string> read)
    {
        await Eventually.Holds(() =>
        {
            if (isSlow())
            {
                _timers.Fire();
            }

            return read.IsCompleted;
        });
        return await read;
    }
}
