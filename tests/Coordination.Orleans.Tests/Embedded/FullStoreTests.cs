using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>An embedded store with a small quota.</summary>
[Trait("Tier", "System")]
public sealed class FullStoreTests
{
    private const int Quota = 16 << 20;
    private const int Megabyte = 1_000_000;
    private const string Activation = "orleans/default/clusters/default/directory/blob/1";

    [Fact]
    public async Task The_history_of_a_state_does_not_fill_the_store()
    {
        await using var silos = new LocalSilos();
        var blob = (await StartAsync(silos, silos.AddSeed(), Quota)).GetGrain<IBlobGrain>("1");

        for (var write = 0; write < 30; write++)
        {
            await blob.Write(Megabyte);
        }

        Assert.Equal(30, await blob.CountWrites());
    }

    [Fact]
    public async Task Silos_start_and_join_while_the_store_is_full_and_write_again_with_a_larger_quota()
    {
        await using var silos = new LocalSilos();
        var address = silos.AddSeed();
        var member = await StartAsync(silos, address, Quota);
        await member.GetGrain<IBlobGrain>("1").Write(100);
        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(async () =>
        {
            for (var key = 0; key < 100; key++)
            {
                await PutAsync(member, $"filler/{key}", Megabyte);
            }
        });
        Assert.Equal(CoordinationError.QuotaExceeded, refusal.Error);
        await silos.StopAsync();

        member = await StartAsync(silos, address, Quota / 2);
        var joined = await LocalSilos.StartAsync(silos.BuildWithoutData());
        Assert.Equal(1, await joined.GetGrain<IBlobGrain>("1").CountWrites());
        foreach (var key in (string[])["other", "orleans/default/states/clusters/default/membership"])
        {
            await Assert.ThrowsAsync<RequestRefusedException>(() => PutAsync(member, key, 1));
        }

        await member.Get<CoordinationClient>().KeyValues.When(Condition.Missing(Activation)).Then(Operation.Put(Activation, "silo"))
            .CommitAsync(Stores.Token);
        await silos.StopAsync();
        member = await StartAsync(silos, address, 4 * Quota);
        await member.GetGrain<IBlobGrain>("1").Write(100);
    }

    private static Task<PutResult> PutAsync(IHost silo, string key, int bytes) =>
        silo.Get<CoordinationClient>().KeyValues.PutAsync(key, RandomNumberGenerator.GetBytes(bytes), cancellationToken: Stores.Token);

    private static Task<IHost> StartAsync(LocalSilos silos, Uri address, long quota) =>
        LocalSilos.StartAsync(silos.BuildMember(0, address, store => store.ConfigureNode = node => node with { QuotaBytes = quota }));
}
