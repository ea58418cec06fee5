using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.GrainDirectory;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>What Orleans expects of a grain directory.</summary>
public sealed class GrainDirectoryTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    [Theory, EveryStore]
    public async Task First_registration_wins_until_it_is_removed(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var directory = Open(silo);
        var (first, second) = (NewAddress("1", 1), NewAddress("1", 2));

        Assert.Null(await directory.Lookup(first.GrainId, Token));
        Assert.Equal(first, await directory.Register(first, Token));
        Assert.Equal(first, await directory.Register(first, Token));
        Assert.Equal(first, await directory.Register(second, Token));
        await directory.Unregister(second, Token);
        Assert.Equal(first, await directory.Lookup(first.GrainId, Token));

        await directory.Unregister(first, Token);
        Assert.Null(await directory.Lookup(first.GrainId, Token));
        Assert.Equal(second, await directory.Register(second, Token));
    }

    [Theory, EveryStore]
    public async Task Registration_is_replaced_only_if_it_is_the_expected_one(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var directory = Open(silo);
        var (first, second, third) = (NewAddress("1", 1), NewAddress("1", 2), NewAddress("1", 3));
        Assert.Equal(first, await directory.Register(first, second, Token));

        Assert.Equal(first, await directory.Register(third, second, Token));
        Assert.Equal(second, await directory.Register(second, first, Token));

        Assert.Equal(second, await directory.Lookup(first.GrainId, Token));
    }

    [Theory, EveryStore]
    public async Task Grains_of_dead_silos_are_removed(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var directory = Open(silo);
        var (dead, active) = (NewAddress("1", 1), NewAddress("2", 2));
        await directory.Register(dead, Token);
        await directory.Register(active, Token);

        await directory.UnregisterSilos([dead.SiloAddress!], Token);

        Assert.Null(await directory.Lookup(dead.GrainId, Token));
        Assert.Equal(active, await directory.Lookup(active.GrainId, Token));
    }

    private static IGrainDirectory Open(IHost silo) => silo.Services.GetRequiredKeyedService<IGrainDirectory>("grains");

    internal static GrainAddress NewAddress(string grain, int generation) => new()
    {
        GrainId = GrainId.Create("basket", grain),
        ActivationId = ActivationId.NewId(),
        SiloAddress = SiloAddress.New(IPAddress.Loopback, 11111, generation),
        MembershipVersion = new MembershipVersion(4),
    };
}
