using System.Security.Cryptography;
using Coordination.AspNetCore;
using Coordination.Caching;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

/// <summary>Visitors cannot fill the store, which here compacts only when a test does so.</summary>
[Trait("Tier", "System")]
public sealed class SizeLimitTests(SizeLimitTests.UncompactedStore fixture) : IClassFixture<SizeLimitTests.UncompactedStore>
{
    private const int Limit = 256 * 1024;

    private static readonly byte[] Content = new byte[16 * 1024];
    private static readonly DistributedCacheEntryOptions Forever = new();

    private readonly Store _store = fixture.Store;
    private readonly string _space = NewNamespace();
    private readonly ManualClock _clock = new();

    [Theory]
    [InlineData(32, 1, 2)]
    [InlineData(150, 8, 10)]
    [InlineData(4096, 121, 130)]
    [Trait("Tier", "Long")]
    public async Task With_the_defaults_cached_responses_leave_space_for_other_keys(long quotaMiB, int cachedMin, int cachedMax)
    {
        await using var store = await Store.Start("--auto-compaction-retention=0", $"--quota-backend-bytes={quotaMiB << 20}");
        await using var instance = await Start(store.Endpoint, _space);
        var cache = instance.Services.GetRequiredService<IOutputCacheStore>();

        // The store compresses values.
        var page = RandomNumberGenerator.GetBytes(1024 * 1024);

        for (var i = 0; i < 170; i++)
        {
            await cache.SetAsync($"/page?x={i}", page, null, TimeSpan.FromHours(1), Token);
        }

        await store.Client.KeyValues.PutAsync("other", page, null, Token);
        Assert.NotNull(await cache.GetAsync($"/page?x={cachedMin - 1}", Token));
        Assert.Null(await cache.GetAsync($"/page?x={cachedMax}", Token));
    }

    [Fact]
    public async Task Instances_share_the_size_of_the_output_cache_and_serve_further_pages_without_it()
    {
        await using var first = await StartLimited();
        await using var second = await StartLimited();
        var cached = await first.Http.GetStringAsync("/page/a", Token);

        for (var i = 0; i < 100; i++)
        {
            Assert.NotEmpty(await (i % 2 == 0 ? first : second).Http.GetStringAsync($"/page/a?x={i}", Token));
        }

        // A response and its tag count more than 4 KiB.
        Assert.InRange(await CountKeys("output-cache/entries/"), 20, Limit / 4096);
        Assert.Equal(cached, await second.Http.GetStringAsync("/page/a", Token));
    }

    [Fact]
    public async Task The_history_of_one_entry_counts_until_it_is_compacted()
    {
        var cache = CreateCache(_store);
        Assert.InRange(await Fill(cache, static _ => "session"), 12, Limit / Content.Length);

        // Refused writes leave no outdated value, and soon change nothing at all.
        Assert.Null(await cache.GetAsync("session", Token));
        await Eventually.Holds(async () =>
        {
            var before = await ReadRevision();
            _clock.Elapsed += TimeSpan.FromDays(1);
            Assert.False(await TrySet(CreateCache(_store), "session"));
            return await ReadRevision() == before;
        });

        await Eventually.Holds(async () => await CompactAndTrySet(cache, "session"));
    }

    [Fact]
    public async Task History_that_the_store_would_compact_by_itself_does_not_count()
    {
        await using var store = await Store.Start();
        var cache = CreateCache(store);
        Assert.InRange(await Fill(cache, static _ => "session"), 12, Limit / Content.Length);
        _clock.Elapsed = TimeSpan.FromMinutes(4);
        Assert.False(await TrySet(cache, "session"));

        await Eventually.Holds(() =>
        {
            _clock.Elapsed += TimeSpan.FromMinutes(1);
            return TrySet(cache, "session");
        });
    }

    [Fact]
    public async Task Entries_that_never_expire_count_until_they_are_removed()
    {
        var cache = CreateCache(_store);
        var count = await Fill(cache, static i => $"{i}");
        for (var round = 0; round < 30; round++)
        {
            count += await CompactAndTrySet(CreateCache(_store), $"{count}") ? 1 : 0;
        }

        Assert.InRange(count, 10, Limit / Content.Length);
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => cache.RemoveAsync($"{i}", Token)));

        // An earlier measurement can make room for one entry before the removal has counted.
        var again = 0;
        await Eventually.Holds(async () => (again += await CompactAndTrySet(cache, $"{again}") ? 1 : 0) >= 8);
        Assert.InRange(again + await Fill(cache, i => $"{again + i}"), 8, Limit / Content.Length);
    }

    [Fact]
    public async Task Messages_beyond_the_size_throw_and_still_reach_the_clients_of_their_instance()
    {
        await using var instance = await StartLimited();
        var text = new string('x', Content.Length / 2);

        var refusal = await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            // Each message is written for two protocols.
            for (var i = 0; i <= Limit / Content.Length; i++)
            {
                await instance.Hub.Clients.All.SendAsync("say", text, Token);
            }
        });

        Assert.Contains("Raise StoreBytesMax", refusal.Message, StringComparison.Ordinal);
        await using var client = await ChatClient.Connect(instance);
        await Assert.ThrowsAnyAsync<IOException>(() => instance.Hub.Clients.All.SendAsync("say", text, Token));
        Assert.Equal(text, await client.Read());
    }

    [Fact]
    public async Task Customers_beyond_the_size_are_limited_by_each_instance()
    {
        await using var instance = await StartLimited();
        for (var i = 0; i < 150; i++)
        {
            Assert.Equal("allowed", await instance.Http.GetStringAsync($"/limited?customer={i}", Token));
        }

        var responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => instance.Http.GetAsync("/limited?customer=last", Token)));

        Assert.Equal(5, responses.Count(static response => response.IsSuccessStatusCode));
        Assert.InRange(await CountKeys("rate-limits/api/"), 50, Limit / 2048);
    }

    private static async Task<bool> TrySet(CoordinationCache cache, string key)
    {
        await cache.SetAsync(key, Content, Forever, Token);
        return await cache.GetAsync(key, Token) is not null;
    }

    /// <summary>Returns the number of writes before the first that is refused, but at most twice as many as fit.</summary>
    private static async Task<int> Fill(CoordinationCache cache, Func<int, string> keyOf)
    {
        var count = 0;
        while (count < 2 * Limit / Content.Length && await TrySet(cache, keyOf(count)))
        {
            count++;
        }

        return count;
    }

    private async Task<bool> CompactAndTrySet(CoordinationCache cache, string key)
    {
        await _store.Client.KeyValues.CompactAsync((await _store.Client.KeyValues.PutAsync("other", "", null, Token)).Revision, Token);
        _clock.Elapsed += TimeSpan.FromMinutes(1);
        return await TrySet(cache, key);
    }

    private CoordinationCache CreateCache(Store store) => new(store.Client.InNamespace(_space), time: _clock) { StoreBytesMax = Limit };

    private Task<WebInstance> StartLimited() => Start(_store.Endpoint, _space, static services => services
        .ConfigureAll<CoordinationOutputCacheOptions>(static options => options.StoreBytesMax = Limit)
        .ConfigureAll<CoordinationBackplaneOptions>(static options => options.StoreBytesMax = Limit)
        .ConfigureAll<CoordinationRateLimiterOptions>(static options => options.StoreBytesMax = Limit));

    private async Task<long> ReadRevision() => (await _store.Client.KeyValues.IdentifyAsync("other", Token)).Revision;

    private async Task<long> CountKeys(string prefix) =>
        (await _store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(_space + prefix), cancellationToken: Token)).Count;

    public sealed class UncompactedStore : IAsyncLifetime
    {
        public Store Store { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Store = await Store.Start("--auto-compaction-retention=0");

        public ValueTask DisposeAsync() => Store.DisposeAsync();
    }
}
