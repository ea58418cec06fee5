using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

[Collection(nameof(SharedStore))]
public sealed class OutputCacheTests(Store store)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string _space = NewNamespace();

    private KeyRange Responses => KeyRange.Between($"{_space}output-cache/entries/", $"{_space}output-cache/tags0");

    [Fact]
    public async Task A_response_of_one_instance_is_served_by_another_until_its_tag_is_evicted()
    {
        await using var first = await Start(store.Endpoint, _space);
        await using var second = await Start(store.Endpoint, _space);

        // The response ends after it was stored.
        var page = await first.Http.GetStringAsync("/page/a", Token);
        Assert.Equal(page, await second.Http.GetStringAsync("/page/a", Token));
        Assert.NotEqual(page, await second.Http.GetStringAsync("/page/b", Token));

        await CacheOf(second).EvictByTagAsync("pages", Token);
        Assert.Equal(0, await CountKeys());
        Assert.NotEqual(page, await first.Http.GetStringAsync("/page/a", Token));
    }

    [Fact]
    public async Task Eviction_removes_exactly_the_responses_that_have_the_tag_now()
    {
        await using var instance = await Start(store.Endpoint, _space);
        var cache = CacheOf(instance);
        await cache.SetAsync("b/c", [1], ["a", "a", "other"], Hour, Token);
        await cache.SetAsync("c", [2], ["a/b"], Hour, Token);
        await cache.SetAsync("b%2Fc", [3], ["ab", ""], Hour, Token);
        await cache.SetAsync("replaced", [4], ["a"], Hour, Token);
        await cache.SetAsync("replaced", [5], null, TimeSpan.MaxValue, Token);
        await Task.WhenAll(Enumerable.Range(0, 1001).Select(i => cache.SetAsync($"{i}", [6], ["a"], Hour, Token).AsTask()));

        await cache.EvictByTagAsync("a", Token);

        Assert.Null(await cache.GetAsync("b/c", Token));
        Assert.Equal([2], await cache.GetAsync("c", Token));
        Assert.Equal([3], await cache.GetAsync("b%2Fc", Token));
        Assert.Equal([5], await cache.GetAsync("replaced", Token));
        Assert.Equal(6, await CountKeys());
    }

    [Fact]
    public async Task A_response_expires_to_the_millisecond_and_its_keys_with_its_lease()
    {
        var clock = new ManualClock();
        await using var instance = await Start(store.Endpoint, _space, services => services.AddSingleton<TimeProvider>(clock));
        var cache = CacheOf(instance);
        await cache.SetAsync("page", [1], ["tag"], Hour, Token);

        clock.Elapsed = Hour - TimeSpan.FromMilliseconds(1);
        Assert.NotNull(await cache.GetAsync("page", Token));
        clock.Elapsed = Hour;
        Assert.Null(await cache.GetAsync("page", Token));

        var entry = await store.Client.KeyValues.GetAsync($"{_space}output-cache/entries/page", cancellationToken: Token);
        var lease = await store.Client.Leases.FindAsync(entry.KeyValue!.Lease, Token);
        Assert.Equal((Hour, 2), (lease!.TimeToLive, lease.Keys.Count));
    }

    [Fact]
    public async Task Responses_that_the_store_cannot_take_are_not_cached()
    {
        await using var instance = await Start(store.Endpoint, _space);
        var cache = CacheOf(instance);

        await cache.SetAsync("large", new byte[(1024 * 1024) + 1], null, Hour, Token);
        await cache.SetAsync("tagged", [1], [.. Enumerable.Range(0, 128).Select(static i => $"{i}")], Hour, Token);
        Assert.Equal(0, await CountKeys());

        await cache.SetAsync("largest", new byte[1024 * 1024], null, Hour, Token);
        Assert.Equal(1024 * 1024, (await cache.GetAsync("largest", Token))!.Length);
    }

    private static IOutputCacheStore CacheOf(WebInstance instance) => instance.Services.GetRequiredService<IOutputCacheStore>();

    private async Task<long> CountKeys() =>
        (await store.Client.KeyValues.GetRangeAsync(Responses, cancellationToken: Token)).Count;
}
