using Coordination.Configuration;
using Coordination.DataProtection;
using Coordination.Integrations.Tests.Discovery;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Integrations.Tests.Losses;

/// <summary>
/// Follows keys in every way that the packages offer, while the store comes back without its data or from a backup, and soon has the same
/// revisions again.
/// </summary>
[Trait("Tier", "System")]
public sealed class LostDataTests : IAsyncLifetime
{
    private readonly ReplaceableStore _store = new();
    private CoordinationClient _client = null!;
    private CoordinationClient _writer = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync()
    {
        _client = new CoordinationClient(_store.Endpoint);
        _writer = new CoordinationClient(_store.Endpoint);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Everything_that_follows_the_store_gets_its_new_state(bool hasBackup)
    {
        await _store.Start("data");
        if (hasBackup)
        {
            await Write("backup");
            await _store.Stop();
            _store.Copy("data", "older");
            await _store.Start("data");
        }

        await Write("lost");
        await using var instances = new ServiceRegistry(_client.Root).WatchAsync("orders", cancellationToken: Token)
            .GetAsyncEnumerator(Token);
        await using var versions = new ConfigurationDocument(_client.Root, "documents/shop").WatchAsync(cancellationToken: Token)
            .GetAsyncEnumerator(Token);
        await using var cache = await _client.OpenCacheAsync(KeyRange.Prefix("live/"), Token);
        var configuration = new ConfigurationBuilder().AddCoordination(_store.Endpoint, "live/").Build();
        using var disposing = (IDisposable)configuration;
        Assert.Equal("lost", Assert.Single(await Next(instances)).Version);
        Assert.Equal("lost", (await Next(versions)).Content.ToString());
        Assert.Equal("lost", cache.Current.Find("live/colour")!.Value.ToString());
        Assert.Equal("lost", configuration["colour"]);
        var barrier = new DistributedBarrier(_client.Root, "barrier");
        await barrier.CloseAsync(cancellationToken: Token);
        var waiting = new DistributedBarrier(_client.Root, "barrier").WaitAsync(Token);

        await _store.Stop();
        await _store.Start(hasBackup ? "older" : "empty");
        await Write("new");

        // Clients that connect only now do not see from the revision that the store was replaced.
        for (var write = 0; write < 20; write++)
        {
            await _writer.KeyValues.PutAsync("other", "1", cancellationToken: Token);
        }

        while ((await Next(instances)).SingleOrDefault()?.Version != "new")
        {
        }

        while ((await Next(versions)).Content.ToString() != "new")
        {
        }

        await cache.WaitForRevisionAsync((await _writer.KeyValues.GetAsync("live/colour", cancellationToken: Token)).Revision, Token);
        await Eventually.Holds(
            () => cache.Current.Find("live/colour")?.Value == "new" && cache.Current.Count == 1 && configuration["colour"] == "new");

        await waiting.WaitAsync(Token);
    }

    [Fact]
    public async Task Service_discovery_keeps_lost_instances_beside_those_that_register()
    {
        var registry = new ServiceRegistry(_writer.Root);
        var instance = new ServiceInstance { Service = "orders", Id = "1", Address = "127.0.0.1", Port = 5001 };
        await _store.Start("data");
        await registry.RegisterForLeaseAsync(instance, LeaseId.None, Token);
        await using var application = new Application(_client);
        Assert.Equal(["127.0.0.1:5001"], await application.Resolve("http://orders"));
        await _store.Stop();
        await _store.Start("empty");
        await registry.RegisterForLeaseAsync(instance with { Id = "2", Port = 5002 }, LeaseId.None, Token);

        var found = await Eventually.Returns(() => application.Resolve("http://orders"), static all => all.Contains("127.0.0.1:5002"));
        Assert.Equal(["127.0.0.1:5001", "127.0.0.1:5002"], found);
    }

    [Fact]
    public async Task The_key_ring_is_written_again_without_the_keys_that_were_deleted()
    {
        await _store.Start("data");
        await _writer.KeyValues.PutAsync("data-protection/deleted", "<key/>", cancellationToken: Token);
        await _writer.KeyValues.PutAsync("data-protection/kept", "<key/>", cancellationToken: Token);
        using var keeper = new KeyRingKeeper(_client.Root, "data-protection/", NullLogger<KeyRingKeeper>.Instance);
        await keeper.StartAsync(Token);
        await Eventually.Holds(() => keeper.Known.Count == 2);
        await _writer.KeyValues.DeleteAsync("data-protection/deleted", cancellationToken: Token);
        await Eventually.Holds(() => keeper.Known.Count == 1);

        await _store.Stop();
        await _store.Start("empty");

        await Eventually.Holds(async () => (await _writer.KeyValues.GetRangeAsync(KeyRange.All, cancellationToken: Token)).KeyValues
            is [var key] && key.Key == "data-protection/kept" && key.Value == "<key/>");
        await keeper.StopAsync(Token);
    }

    [Fact]
    public async Task Linearizable_read_of_a_cache_does_not_return_lost_data()
    {
        await _store.Start("data");
        await Write("lost");
        await using var cache = await _client.OpenCacheAsync(KeyRange.Prefix("live/"), Token);
        await _store.Stop();
        await _store.Start("empty");

        Assert.Equal(0, (await cache.ReadLatestAsync(Token)).Count);
    }

    [Fact]
    public async Task Configuration_that_is_loaded_on_request_has_the_new_state()
    {
        await _store.Start("data");
        await Write("other");
        await Write("lost");
        var configuration = new ConfigurationBuilder().AddCoordination(source =>
        {
            source.Endpoints.Add(_store.Endpoint);
            source.Prefix = "live/";
            source.ReloadOnChange = false;
        }).Build();
        using var disposing = (IDisposable)configuration;
        await _store.Stop();
        await _store.Start("empty");
        await Write("new");

        configuration.Reload();

        Assert.Equal("new", configuration["colour"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Configuration_is_kept_when_the_store_has_none_any_more(bool startsFromFile)
    {
        var file = Path.GetTempFileName();
        await _store.Start("data");
        await Write("kept");
        if (startsFromFile)
        {
            await File.WriteAllTextAsync(file, """{"colour":"kept"}""", Token);
            await _store.Stop();
        }

        var reported = new TaskCompletionSource();
        var configuration = new ConfigurationBuilder().AddCoordination(source =>
        {
            source.CreateClient = () => new CoordinationClient(new CoordinationClientOptions
            {
                Endpoints = { new Uri(_store.Endpoint) },
                AttemptTimeout = TimeSpan.FromSeconds(1),
                RequestTimeout = TimeSpan.FromSeconds(startsFromFile ? 1 : 10),
            });
            source.Prefix = "live/";
            source.CacheFile = file;
            source.OnReloadException = problem =>
            {
                if (problem is InvalidDataException)
                {
                    reported.TrySetResult();
                }
            };
        }).Build();
        using var disposing = (IDisposable)configuration;
        if (!startsFromFile)
        {
            await _store.Stop();
        }

        await _store.Start("empty");

        await reported.Task.WaitAsync(Token);
        Assert.Equal("kept", configuration["colour"]);
        File.Delete(file);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _writer.DisposeAsync();
        await _store.DisposeAsync();
    }

    private static async Task<T> Next<T>(IAsyncEnumerator<T> watched)
    {
        Assert.True(await watched.MoveNextAsync().AsTask().WaitAsync(Token));
        return watched.Current;
    }

    private async Task Write(string text)
    {
        await new ServiceRegistry(_writer.Root).RegisterForLeaseAsync(
            new ServiceInstance { Service = "orders", Id = "1", Address = "127.0.0.1", Version = text }, LeaseId.None, Token);
        await new ConfigurationDocument(_writer.Root, "documents/shop").PublishAsync(text, Token);
        await _writer.KeyValues.PutAsync("live/colour", text, cancellationToken: Token);
    }
}
