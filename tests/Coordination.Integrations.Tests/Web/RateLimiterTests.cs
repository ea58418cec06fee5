using System.Threading.RateLimiting;
using Coordination.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static Coordination.Integrations.Tests.Web.WebInstance;

namespace Coordination.Integrations.Tests.Web;

[Collection(nameof(SharedStore))]
public sealed class RateLimiterTests(Store store)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string _space = NewNamespace();
    private readonly ManualClock _clock = new();

    [Fact]
    public async Task Each_customer_has_one_limit_on_all_instances()
    {
        await using var first = await Start(store.Endpoint, _space);
        await using var second = await Start(store.Endpoint, _space);

        foreach (var query in (string[])["?customer=a/b", "?customer=a%252Fb", "?customer=../a", ""])
        {
            var responses = await Task.WhenAll(
                Enumerable.Range(0, 12).Select(i => (i % 2 == 0 ? first : second).Http.GetAsync($"/limited{query}", Token)));
            Assert.Equal(5, responses.Count(static response => response.IsSuccessStatusCode));
        }

        var keys = await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix($"{_space}rate-limits/api/"), cancellationToken: Token);
        Assert.Equal(4, keys.KeyValues.Count(static key => key.Lease != LeaseId.None));
    }

    [Fact]
    public async Task A_global_limiter_counts_each_request_once()
    {
        using var global = PartitionedRateLimiter.Create<HttpContext, int>(static _ => RateLimitPartition.GetFixedWindowLimiter(
            0, static _ => new FixedWindowRateLimiterOptions { PermitLimit = 4, Window = Hour }));
        await using var instance = await Start(
            store.Endpoint, _space, services => services.AddRateLimiter(options => options.GlobalLimiter = global));
        List<bool> results = [];

        foreach (var path in (string[])["/limited", "/page/a", "/limited", "/limited", "/limited", "/page/a"])
        {
            using var response = await instance.Http.GetAsync(path, Token);
            results.Add(response.IsSuccessStatusCode);
        }

        Assert.Equal([true, true, true, true, false, false], results);
    }

    [Fact]
    public async Task A_window_of_24_hours_in_the_configuration_is_a_day()
    {
        await using var instance = await Start(store.Endpoint, _space, static services =>
        {
            services.AddSingleton<IConfiguration>(
                new ConfigurationBuilder().AddInMemoryCollection([new("Api:Window", "24:00:00")]).Build());
            services.AddOptions<CoordinationRateLimiterOptions>("api").BindConfiguration("Api");
        });

        Assert.Equal(24 * Hour, instance.Services.GetRequiredService<IOptionsMonitor<CoordinationRateLimiterOptions>>().Get("api").Window);
    }

    [Fact]
    public async Task Limiters_that_compete_grant_exactly_the_limit()
    {
        var limiters = Enumerable.Range(0, 4).Select(_ => Create(limit: 1000));

        var acquired = await Task.WhenAll(limiters.SelectMany(static limiter => Enumerable.Range(0, 8).Select(async _ =>
        {
            var count = 0;
            while (await TryAcquire(limiter))
            {
                count++;
            }

            return count;
        })));

        Assert.Equal(1000, acquired.Sum());
    }

    [Fact]
    public async Task A_rejected_request_uses_no_permits_and_knows_the_end_of_the_window()
    {
        using var first = Create(limit: 5);
        using var second = Create(limit: 5);
        Assert.False(first.AttemptAcquire().IsAcquired);
        Assert.True(await TryAcquire(first, 3));

        _clock.Elapsed = Hour / 4;
        using var rejected = await second.AcquireAsync(3, Token);
        Assert.True(rejected.TryGetMetadata(MetadataName.RetryAfter, out var retryAfter));
        Assert.Equal((false, 3 * Hour / 4), (rejected.IsAcquired, retryAfter));
        Assert.True(await TryAcquire(second, 2));
        Assert.False(await TryAcquire(second, 0));
        var figures = second.GetStatistics();
        Assert.Equal((0, 1, 2), (figures.CurrentAvailablePermits, figures.TotalSuccessfulLeases, figures.TotalFailedLeases));
        Assert.Null(second.IdleDuration);

        _clock.Elapsed = Hour;
        Assert.Equal(3 * Hour / 4, second.IdleDuration);
        Assert.True(await TryAcquire(second, 5));
        Assert.False(await TryAcquire(first));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => TryAcquire(first, 6));
    }

    [Fact]
    public async Task Counting_continues_after_the_lease_of_the_key_was_lost()
    {
        using var limiter = Create(limit: 2);
        Assert.True(await TryAcquire(limiter));
        var key = await store.Client.KeyValues.GetAsync($"{_space}rate-limits/mail/", cancellationToken: Token);

        await store.Client.Leases.RevokeAsync(key.KeyValue!.Lease, Token);

        Assert.True(await TryAcquire(limiter, 1));
        Assert.True(await TryAcquire(limiter, 1));
        Assert.False(await TryAcquire(limiter));
    }

    [Fact]
    public async Task A_host_with_an_invalid_limit_does_not_start()
    {
        var invalid = await Assert.ThrowsAsync<OptionsValidationException>(
            () => Start(store.Endpoint, _space, static services => services.AddCoordinationRateLimiter("mail", 0, Hour)));

        Assert.Contains("'mail': PermitLimit must be above zero", invalid.Message, StringComparison.Ordinal);
    }

    private static async Task<bool> TryAcquire(RateLimiter limiter, int permits = 1) =>
        (await limiter.AcquireAsync(permits, Token)).IsAcquired;

    private CoordinationRateLimiter Create(int limit) => new(
        store.Client.InNamespace(_space), "mail",
        new CoordinationRateLimiterOptions { PermitLimit = limit, Window = Hour, Timeout = Patience, RejectsWithoutStore = true }, _clock);
}
