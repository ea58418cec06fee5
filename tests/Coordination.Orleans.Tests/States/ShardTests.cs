using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

/// <summary>States in shards, next to those with plain keys.</summary>
public sealed class ShardTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    [Theory, EveryStore]
    public async Task New_states_are_spread_by_a_hash_that_never_changes(StoreKind kind)
    {
        using var silo = await StateService.CreateAsync(stores, kind, stores.NewName());
        await silo.UseShardsAsync();

        // The first four bytes of SHA-256 of basket/0, basket/1 and so on, modulo 3.
        int[] shards = [0, 2, 0, 2, 2, 1, 2, 0];
        await Task.WhenAll(shards.Select((_, grain) => silo.WriteAsync($"{grain}", "new")));

        Assert.Equal(
            shards.Select(static (shard, grain) => $"%shard{shard}/basket/{grain}/state")
                .Concat(["%shards", "%shard0/%writes", "%shard1/%writes", "%shard2/%writes"]).Order(StringComparer.Ordinal),
            await silo.ListKeysAsync());
    }

    [Theory, EveryStore]
    public async Task Earlier_state_keeps_its_key_until_it_is_cleared(StoreKind kind)
    {
        var service = stores.NewName();
        using var silo = await StateService.CreateAsync(stores, kind, service);
        var first = await silo.WriteAsync("0", "first");
        await silo.UseShardsAsync();
        await silo.WriteAsync("other", "makes the silo see the shards");

        await silo.AssertHasAsync("0", "first", first);
        await Assert.ThrowsAsync<InconsistentStateException>(() => silo.WriteAsync("0", "outdated"));
        var second = await silo.WriteAsync("0", "second", first);
        Assert.Equal(second, $"{(await silo.States.KeyValues.GetAsync("basket/0/state", cancellationToken: Token)).KeyValue!.ModRevision}");

        await silo.ClearAsync("0", second);
        var third = await silo.WriteAsync("0", "third");
        await Assert.ThrowsAsync<InconsistentStateException>(() => silo.WriteAsync("0", "outdated", second));
        await silo.AssertHasAsync("0", "third", third);
        Assert.DoesNotContain("basket/0/state", await silo.ListKeysAsync());
    }

    [Theory, EveryStore]
    public async Task Silos_that_have_not_seen_the_shards_find_a_state_in_them(StoreKind kind)
    {
        var service = stores.NewName();
        using var silo = await StateService.CreateAsync(stores, kind, service);
        using var reader = await StateService.CreateAsync(stores, kind, service);
        using var writer = await StateService.CreateAsync(stores, kind, service);
        using var clearer = await StateService.CreateAsync(stores, kind, service);
        Assert.False((await writer.ReadAsync("0")).RecordExists);
        await silo.UseShardsAsync();
        var etag = await silo.WriteAsync("0", "first");

        await Assert.ThrowsAsync<InconsistentStateException>(() => writer.WriteAsync("0", "outdated"));
        await Assert.ThrowsAsync<InconsistentStateException>(() => clearer.ClearAsync("0", null));
        await reader.AssertHasAsync("0", "first", etag);
    }

    [Theory, EveryStore]
    public async Task One_of_two_activations_creates_a_state_while_shards_are_introduced(StoreKind kind)
    {
        var service = stores.NewName();
        using var one = await StateService.CreateAsync(stores, kind, service);
        using var other = await StateService.CreateAsync(stores, kind, service);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async worker =>
        {
            for (var round = 0; round < 10; round++)
            {
                var grain = $"{worker}-{round}";
                var introducing = (worker, round) == (0, 3) ? one.UseShardsAsync() : Task.CompletedTask;
                Task<string>[] writes = [one.WriteAsync(grain, "0"), other.WriteAsync(grain, "1")];
                await Assert.ThrowsAsync<InconsistentStateException>(() => Task.WhenAll([introducing, .. writes]));
                var winner = Assert.Single(writes, static write => write.IsCompletedSuccessfully);
                await one.AssertHasAsync(grain, $"{Array.IndexOf(writes, winner)}", await winner);
            }
        }));

        Assert.Equal(81, (await one.ListKeysAsync()).Count(static key => !key.EndsWith("/%writes", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true, "%shard0/", "%shard1/", "%shard2/")]
    [InlineData(false, "basket/1", "basket/2")]
    [Trait("Tier", "System")]
    public async Task Etags_stay_valid_when_partitions_are_created_under_load(bool usesShards, params string[] prefixes)
    {
        // Partitions would change the revisions that other tests see.
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, 1, Token);
        await using var client = new CoordinationClient(
            new CoordinationClientOptions { Endpoints = { new Uri(server.Url) }, RequestTimeout = Stores.WaitMax });
        using var silo = new StateService(stores, ServerKind.Coordinator, "shop", client);
        await (usesShards ? silo.UseShardsAsync() : Task.CompletedTask);
        var creating = CreatePartitionsAsync();

        await Task.WhenAll(Enumerable.Range(0, 30).Select(async grain =>
        {
            var first = await silo.WriteAsync($"{grain}", "first");
            var etag = first;
            for (var after = 0; after < 3; after += creating.IsCompleted ? 1 : 0)
            {
                etag = await silo.WriteAsync($"{grain}", "later", etag);
            }

            await Assert.ThrowsAsync<InconsistentStateException>(() => silo.WriteAsync($"{grain}", "outdated", first));
            await silo.AssertHasAsync($"{grain}", "later", etag);
            await silo.AssertHasAsync($"{grain}-new", "new", await silo.WriteAsync($"{grain}-new", "new"));
        }));
        await creating;

        async Task CreatePartitionsAsync()
        {
            foreach (var prefix in prefixes)
            {
                await client.Partitions.CreateAsync(silo.States.Prefix.Append(prefix), replicas: 1, Token);
            }
        }
    }
}
