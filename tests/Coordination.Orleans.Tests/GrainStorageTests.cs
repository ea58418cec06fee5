using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests;

/// <summary>What Orleans expects of a grain storage.</summary>
public sealed class GrainStorageTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    [Theory, EveryStore]
    public async Task State_is_read_as_it_was_written(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var storage = Open(silo);
        foreach (var key in (string[])["plain", "a/b %2F", "Привет", "\u0001"])
        {
            var grain = GrainId.Create("basket", key);
            var written = new GrainState<Basket>(new Basket($"of {key}", 3));
            await storage.WriteStateAsync("state", grain, written, Token);

            var read = new GrainState<Basket>(new Basket("old", 1));
            await storage.ReadStateAsync("state", grain, read, Token);

            Assert.Equal(written.State, read.State);
            Assert.Equal(written.ETag, read.ETag);
            Assert.True(written.RecordExists && read.RecordExists);
        }
    }

    [Theory, EveryStore]
    public async Task Missing_state_is_new_and_has_no_etag(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var read = new GrainState<Basket>(new Basket("old", 1), "5") { RecordExists = true };

        await Open(silo).ReadStateAsync("state", GrainId.Create("basket", "none"), read, Token);

        Assert.False(read.RecordExists);
        Assert.Null(read.ETag);
        Assert.Equal(new Basket(), read.State);
    }

    [Theory, EveryStore]
    public async Task Outdated_activation_can_neither_write_nor_clear(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var storage = Open(silo);
        var grain = GrainId.Create("basket", "1");
        var state = new GrainState<Basket>(new Basket("first", 1));
        await storage.WriteStateAsync("state", grain, state, Token);
        var outdated = new GrainState<Basket>(new Basket("outdated", 0), state.ETag);
        await storage.WriteStateAsync("state", grain, state, Token);
        Assert.NotEqual(outdated.ETag, state.ETag);

        foreach (var etag in (string?[])[outdated.ETag, null, "written by another provider"])
        {
            outdated.ETag = etag;
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("state", grain, outdated, Token));
            await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync("state", grain, outdated, Token));
        }

        var read = new GrainState<Basket>();
        await storage.ReadStateAsync("state", grain, read, Token);
        Assert.Equal(("first", state.ETag), (read.State!.Name, read.ETag));
    }

    [Theory, EveryStore]
    public async Task Cleared_state_can_be_cleared_and_written_again(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var storage = Open(silo);
        var grain = GrainId.Create("basket", "1");
        var state = new GrainState<Basket>(new Basket("first", 1));
        await storage.ClearStateAsync("state", grain, state, Token);
        Assert.Equal(new Basket(), state.State);
        await storage.WriteStateAsync("state", grain, state, Token);
        var outdated = new GrainState<Basket>(state.State, state.ETag);

        await storage.ClearStateAsync("state", grain, state, Token);
        await storage.ClearStateAsync("state", grain, state, Token);
        Assert.False(state.RecordExists);
        Assert.Null(state.ETag);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync("state", grain, outdated, Token));

        state.State = new Basket("second", 2);
        await storage.WriteStateAsync("state", grain, state, Token);
        var read = new GrainState<Basket>();
        await storage.ReadStateAsync("state", grain, read, Token);
        Assert.Equal("second", read.State!.Name);
    }

    [Theory, EveryStore]
    public async Task States_of_a_grain_are_separate_and_have_readable_keys(StoreKind kind)
    {
        var service = stores.NewName();
        using var silo = await stores.BuildSiloAsync(kind, service);
        var storage = Open(silo);
        var grain = GrainId.Create("basket", "a/b");
        await storage.WriteStateAsync("one", grain, new GrainState<Basket>(new Basket("1", 1)), Token);
        await storage.WriteStateAsync("two", grain, new GrainState<Basket>(new Basket("2", 2)), Token);

        var client = silo.Services.GetRequiredService<CoordinationClient>();
        var prefix = $"orleans/{service.Replace("/", "%2F", StringComparison.Ordinal)}/";
        var found = (await client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token)).KeyValues;

        Assert.Equal(
            [$"{prefix}states/basket/a%2Fb/one", $"{prefix}states/basket/a%2Fb/two", $"{prefix}writes"],
            found.Select(static state => state.Key.ToString()));
        Assert.Contains("\"Name\":\"2\"", found[1].Value.ToString(), StringComparison.Ordinal);
    }

    [Theory, EveryStore]
    public async Task Too_large_state_is_refused_with_the_reason(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        foreach (var length in (int[])[1_600_000, 5_000_000])
        {
            var state = new GrainState<Basket>(new Basket(new string('x', length), 1));

            var refusal = await Assert.ThrowsAsync<OrleansException>(
                () => Open(silo).WriteStateAsync("state", GrainId.Create("basket", "large"), state, Token));

            Assert.Contains("--max-request-bytes", refusal.Message, StringComparison.Ordinal);
        }
    }

    private static IGrainStorage Open(IHost silo) => silo.Services.GetRequiredKeyedService<IGrainStorage>("states");
}
