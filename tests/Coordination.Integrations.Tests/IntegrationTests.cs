using System.Text;
using System.Xml.Linq;
using Coordination.Caching;
using Coordination.Configuration;
using Coordination.DataProtection;
using Coordination.DistributedLock;
using Coordination.ServiceDiscovery;
using Medallion.Threading;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.Integrations.Tests;

/// <summary>Uses each integration as an application does.</summary>
public sealed class IntegrationTests(Store store) : IClassFixture<Store>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Locks_and_semaphores_exclude_others_and_report_their_loss()
    {
        var provider = new CoordinationDistributedSynchronizationProvider(store.Client.Root);
        var mutex = ((IDistributedLockProvider)provider).CreateLock("report");
        CancellationToken lost;
        await using (var held = await mutex.AcquireAsync(cancellationToken: Token))
        {
            Assert.Null(await mutex.TryAcquireAsync(TimeSpan.Zero, Token));
            await Assert.ThrowsAsync<TimeoutException>(async () => await mutex.AcquireAsync(TimeSpan.FromMilliseconds(1), Token));
            lost = held.HandleLostToken;
            Assert.True(((CoordinationSynchronizationHandle)held).FencingToken > 0);
        }

        Assert.False(lost.IsCancellationRequested);

        var semaphore = provider.CreateSemaphore("workers", 2);
        await using var first = await semaphore.TryAcquireAsync(cancellationToken: Token);
        await using var second = await semaphore.TryAcquireAsync(cancellationToken: Token);
        Assert.NotNull(first);
        Assert.NotNull(second);
        Assert.Null(await semaphore.TryAcquireAsync(cancellationToken: Token));

        var both = provider.CreateReaderWriterLock("table");
        await using var reader = await both.AcquireReadLockAsync(cancellationToken: Token);
        await using var other = await both.AcquireReadLockAsync(cancellationToken: Token);
        Assert.Null(await both.TryAcquireWriteLockAsync(cancellationToken: Token));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_flow_that_waits_for_its_own_lock_gets_a_warning(bool isSynchronous)
    {
        var warnings = 0;
        using var loggers = LoggerFactory.Create(logging => logging.AddConsole().AddFilter((category, _) =>
        {
            // The client's own messages have another category.
            warnings += category == typeof(Recipes.DistributedMutex).FullName ? 1 : 0;
            return false;
        }));
        var options = new CoordinationClientOptions { Endpoints = { store.Url }, LoggerFactory = loggers };
        await using var client = new CoordinationClient(options);
        var mutex = new CoordinationDistributedLock(client.Root, $"self-{isSynchronous}");
        await using var held = isSynchronous ? Acquire() : await mutex.AcquireAsync(cancellationToken: Token);
        Assert.Equal(0, warnings);

        Assert.Null(await mutex.TryAcquireAsync(TimeSpan.FromMilliseconds(1), Token));

        Assert.Equal(1, warnings);

        IDistributedSynchronizationHandle Acquire() => mutex.Acquire(cancellationToken: Token);
    }

    [Fact]
    public async Task A_lost_lock_cancels_its_token()
    {
        var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(2) };
        var mutex = new CoordinationDistributedLock(store.Client.Root, "lost", options);
        await using var held = await mutex.AcquireAsync(cancellationToken: Token);
        var lost = new TaskCompletionSource();
        await using var registration = held.HandleLostToken.Register(lost.SetResult);
        var holder = (await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix("lost/"), cancellationToken: Token)).KeyValues[0];

        await store.Client.Leases.RevokeAsync(holder.Lease, Token);

        await lost.Task.WaitAsync(Token);
    }

    [Fact]
    public void Synchronous_calls_do_the_same()
    {
        var mutex = new CoordinationDistributedSynchronizationProvider(store.Client.Root).CreateLock("synchronous");
        using (mutex.Acquire(cancellationToken: Token))
        {
            Assert.Null(mutex.TryAcquire(cancellationToken: Token));
        }

        var cache = new CoordinationCache(store.Client.Root);
        cache.Set("synchronous", "3"u8.ToArray(), new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(1) });
        cache.Refresh("synchronous");
        Assert.Equal("3", Encoding.UTF8.GetString(cache.Get("synchronous")!));
        cache.Remove("synchronous");
        Assert.Null(cache.Get("synchronous"));
    }

    [Fact]
    public async Task Cache_returns_entries_until_they_expire_or_are_removed()
    {
        var cache = new CoordinationCache(store.Client.Root);
        await cache.SetStringAsync("plain", "1", Token);
        var soon = new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromMilliseconds(300) };
        await cache.SetAsync("limited", "2"u8.ToArray(), soon, Token);

        Assert.Equal("1", await cache.GetStringAsync("plain", Token));
        await Eventually.Holds(async () => await cache.GetAsync("limited", Token) is null);
        await cache.RemoveAsync("plain", Token);
        Assert.Null(await cache.GetAsync("plain", Token));
        Assert.Null(await cache.GetAsync("unknown", Token));
    }

    [Fact]
    public void Data_protected_by_one_application_is_read_by_another()
    {
        IDataProtector Create()
        {
            var services = new ServiceCollection();
            services.AddSingleton(store.Client);
            services.AddDataProtection().SetApplicationName("shop").PersistKeysToCoordination();
            return services.BuildServiceProvider().GetRequiredService<IDataProtectionProvider>().CreateProtector("cookies");
        }

        var secret = Create().Protect("user 7");

        Assert.Equal("user 7", Create().Unprotect(secret));
        Assert.Equal("key", Assert.Single(new CoordinationXmlRepository(store.Client.Root).GetAllElements()).Name.LocalName);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Configuration_follows_changes_and_has_the_last_values_without_the_cluster()
    {
        var file = Path.GetTempFileName();
        await store.Client.KeyValues.PutAsync("app/Database/Host", "one", cancellationToken: Token);
        var root = new ConfigurationBuilder().AddCoordination(source =>
        {
            source.Endpoints.Add(store.Endpoint);
            source.Prefix = "app/";
#pragma warning disable CS0618 // The earlier name must write the file that the new one reads.
            source.BackupFile = file;
#pragma warning restore CS0618
        }).Build();
        Assert.Equal("one", root["database:host"]);

        var changed = new TaskCompletionSource();
        using var registration = ChangeToken.OnChange(root.GetReloadToken, () => changed.TrySetResult());
        await store.Client.KeyValues.PutAsync("app/Database/Host", "two", cancellationToken: Token);
        await changed.Task.WaitAsync(Token);
        Assert.Equal("two", root["database:host"]);

        var away = new ConfigurationBuilder().AddCoordination(source =>
        {
            source.CreateClient = static () => new CoordinationClient(new CoordinationClientOptions
            {
                Endpoints = { new Uri("http://127.0.0.1:1") },
                AttemptTimeout = TimeSpan.FromMilliseconds(100),
                RequestTimeout = TimeSpan.FromMilliseconds(200),
            });
            source.CacheFile = file;
            source.ReloadOnChange = false;
        }).Build();
        Assert.Equal("two", away["database:host"]);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }

        File.Delete(file);
    }

    [Fact]
    public async Task Json_document_is_one_key()
    {
        await store.Client.KeyValues.PutAsync("settings.json", """{"Limits":{"Orders":[1,2]}}""", cancellationToken: Token);

        var root = new ConfigurationBuilder().AddCoordination(source =>
        {
            source.Endpoints.Add(store.Endpoint);
            source.Document = "settings.json";
            source.ReloadOnChange = false;
        }).Build();

        Assert.Equal("2", root["Limits:Orders:1"]);
    }

    [Fact]
    public async Task Names_of_services_resolve_to_their_instances_and_follow_changes()
    {
        var registry = new ServiceRegistry(store.Client.Root);
        await using var first = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "127.0.0.1", Port = 5001 }, cancellationToken: Token);
        await using var services = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton(store.Client).AddLogging().AddCoordinationServiceDiscovery().BuildServiceProvider();
        var resolver = services.GetRequiredService<ServiceEndpointResolver>();

        var found = await resolver.GetEndpointsAsync("http://orders", Token);
        Assert.Equal(["127.0.0.1:5001"], found.Endpoints.Select(static endpoint => endpoint.EndPoint.ToString()));

        await using var second = await registry.RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "2", Address = "127.0.0.1", Port = 5002 }, cancellationToken: Token);
        await Eventually.Holds(async () => (await resolver.GetEndpointsAsync("http://orders", Token)).Endpoints.Count == 2);
    }
}
