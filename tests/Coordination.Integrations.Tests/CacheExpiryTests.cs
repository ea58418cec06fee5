using Coordination.Caching;
using Microsoft.Extensions.Caching.Distributed;

namespace Coordination.Integrations.Tests;

/// <summary>Entries of the cache expire by the store, whose applications can have different clocks.</summary>
public sealed class CacheExpiryTests(Store store) : IClassFixture<Store>
{
    private static readonly byte[] Content = [7];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData(60)]
    public async Task An_entry_is_returned_to_a_reader_whose_clock_is_an_hour_ahead(int? slidingSeconds)
    {
        var writer = new CoordinationCache(store.Client.Root, "clocks/");
        var reader = new CoordinationCache(store.Client.Root, "clocks/", new WrongClock(TimeSpan.FromHours(1)));
        await writer.SetAsync("a", Content, Options(TimeSpan.FromMinutes(10), slidingSeconds), Token);

        Assert.Equal(Content, await reader.GetAsync("a", Token));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    [Trait("Tier", "System")]
    public async Task An_entry_expires_for_a_reader_whose_clock_is_an_hour_behind(int? slidingSeconds)
    {
        var writer = new CoordinationCache(store.Client.Root, "clocks/");
        var reader = new CoordinationCache(store.Client.Root, "clocks/", new WrongClock(TimeSpan.FromHours(-1)));
        await writer.SetAsync("b", Content, Options(TimeSpan.FromSeconds(3), slidingSeconds), Token);

        // Each read renews the sliding expiration, but not the absolute one.
        await Eventually.Holds(async () => await reader.GetAsync("b", Token) is null);
    }

    [Fact]
    public async Task An_entry_can_be_kept_forever()
    {
        var cache = new CoordinationCache(store.Client.Root);
        await cache.SetAsync("max", Content, new DistributedCacheEntryOptions { AbsoluteExpiration = DateTimeOffset.MaxValue }, Token);
        await cache.SetAsync("relative", Content, Options(TimeSpan.MaxValue, null), Token);
        await cache.SetAsync("sliding", Content, new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.MaxValue }, Token);

        foreach (var key in new[] { "max", "relative", "sliding" })
        {
            Assert.Equal(Content, await cache.GetAsync(key, Token));
            Assert.Equal(LeaseId.None, (await store.Client.KeyValues.GetAsync($"cache/{key}", cancellationToken: Token)).KeyValue!.Lease);
        }
    }

    [Fact]
    public async Task A_removed_entry_leaves_no_lease()
    {
        var cache = new CoordinationCache(store.Client.Root);
        var before = await store.Client.Leases.ListAsync(Token);
        await cache.SetAsync("gone", Content, Options(TimeSpan.FromMinutes(10), 60), Token);
        await cache.SetAsync("gone", Content, Options(TimeSpan.FromMinutes(10), 60), Token);

        await cache.RemoveAsync("gone", Token);

        Assert.Empty((await store.Client.Leases.ListAsync(Token)).Except(before));
    }

    private static DistributedCacheEntryOptions Options(TimeSpan absolute, int? slidingSeconds) => new()
    {
        AbsoluteExpirationRelativeToNow = absolute,
        SlidingExpiration = slidingSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
    };

    private sealed class WrongClock(TimeSpan error) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + error;
    }
}
