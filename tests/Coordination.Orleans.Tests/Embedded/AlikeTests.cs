using Coordination.Recipes;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>A member and a silo without data of another cluster, as in a blue/green deployment. Users are enabled.</summary>
[Trait("Tier", "System")]
public sealed class AlikeTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    [Fact]
    public async Task Both_clusters_have_the_same_states()
    {
        var key = stores.NewName();
        var blue = (await stores.GetEmbeddedAsync(StoreKind.Member)).GetGrain<IBlobGrain>(key);
        var green = (await stores.GetEmbeddedAsync(StoreKind.SiloWithoutData)).GetGrain<IBlobGrain>(key);

        await blue.Write(100);
        await green.Write(100);

        Assert.Equal(2, await blue.CountWrites());
    }

    [Theory]
    [InlineData(StoreKind.Member)]
    [InlineData(StoreKind.SiloWithoutData)]
    public async Task The_client_of_the_application_has_leases_watches_and_locks(StoreKind kind)
    {
        var client = (await stores.GetEmbeddedAsync(kind)).Get<CoordinationClient>();
        var key = stores.NewName();
        var lease = await client.Leases.GrantAsync(TimeSpan.FromMinutes(1), cancellationToken: Token);
        await client.Leases.RenewAsync(lease.Id, Token);
        var written = await client.KeyValues.PutAsync(key, "value", new PutOptions { Lease = lease.Id }, Token);

        var batches = client.Watches.WatchAsync(key, new WatchOptions { StartRevision = written.Revision + 1 }, Token);
        await client.Leases.RevokeAsync(lease.Id, Token);
        var batch = await batches.FirstAsync(static batch => batch.Events.Count > 0, Token).AsTask().WaitAsync(Stores.WaitMax, Token);
        Assert.Equal(WatchEventKind.Delete, batch.Events[0].Kind);

        await using var held = await new DistributedMutex(client.Root, key).AcquireAsync(Token);
        Assert.False(held.IsLost);
    }
}
