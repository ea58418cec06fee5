using Coordination.Orleans.Tests.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

public sealed class SharedStateKeysTests(SharedStateKeysTests.Storages storages) : IClassFixture<SharedStateKeysTests.Storages>
{
    private const int Live = 0;
    private const int SameKey = 1;
    private const int OtherName = 2;
    private const int OtherPrefix = 3;
    private const int SameKeyOtherClient = 4;
    private const int OtherStore = 5;

    private ITwoCartsGrain _grain = storages.Host.GetGrain<ITwoCartsGrain>($"{Guid.NewGuid()}");

    public static MatrixTheoryData<int, int> WritesAndClears { get; } = new([SameKey, SameKeyOtherClient], [11, 0]);

    [Theory]
    [MemberData(nameof(WritesAndClears))]
    public async Task A_grain_cannot_overwrite_or_clear_its_state_through_a_second_storage(int second, int items)
    {
        await _grain.Store(Live, 10);

        await AssertRefusedAsync(() => _grain.Store(second, items));
    }

    [Theory]
    [MemberData(nameof(WritesAndClears))]
    public async Task A_grain_that_takes_its_state_for_an_archived_copy_cannot_change_the_original(int archive, int items)
    {
        await _grain.Store(Live, 10);
        await _grain.Deactivate();

        await AssertRefusedAsync(() => _grain.Archive(archive, items));
        Assert.Equal(10, await _grain.Read(archive));
    }

    [Fact]
    public async Task A_later_activation_cannot_clear_what_an_earlier_one_took_for_archived()
    {
        await _grain.Store(Live, 10);
        Assert.Equal(10, await _grain.Read(SameKey));
        await _grain.Deactivate();

        await AssertRefusedAsync(() => _grain.Store(Live, 0));
    }

    [Fact]
    public async Task A_grain_that_finds_the_copy_by_calling_a_storage_cannot_clear_the_original()
    {
        UseGrainWithDistinctKeys();
        Assert.False(await _grain.IsIn("undeclared"));
        await _grain.Store(Live, 10);
        Assert.True(await _grain.IsIn("undeclared"));

        await AssertRefusedAsync(() => _grain.Store(Live, 0));
    }

    [Theory]
    [InlineData(OtherName)]
    [InlineData(OtherPrefix)]
    [InlineData(OtherStore)]
    public async Task A_grain_archives_its_state_in_another_key(int archive)
    {
        UseGrainWithDistinctKeys();
        await _grain.Store(Live, 10);
        await _grain.Deactivate();

        await _grain.Archive(archive, 0);

        Assert.Equal((0, 10), (await _grain.Read(Live), await _grain.Read(archive)));
    }

    [Fact]
    public async Task A_grain_that_uses_the_second_storage_only_while_it_has_no_state_writes_it()
    {
        Assert.Equal(0, await _grain.Read(SameKey));
        foreach (var items in (int[])[0, 10, 11])
        {
            await _grain.Store(Live, items);
            await _grain.Deactivate();
            Assert.Equal(items, await _grain.Read(Live));
        }
    }

    [Theory]
    [InlineData("old", true)]
    [InlineData("apart", false)]
    public async Task A_job_outside_the_grain_keeps_a_copy_of_what_it_archives(string name, bool isRefused)
    {
        var live = storages.Host.Services.GetRequiredKeyedService<IGrainStorage>("live");
        var archive = storages.Host.Services.GetRequiredKeyedService<IGrainStorage>(name);
        var (grain, token) = (GrainId.Create(name, "1"), TestContext.Current.CancellationToken);
        var (original, copy) = (new GrainState<int>(10), new GrainState<int>(0));
        await live.WriteStateAsync("cart", grain, original, token);
        await archive.ReadStateAsync("cart", grain, copy, token);
        if (!copy.RecordExists)
        {
            await archive.WriteStateAsync("cart", grain, new GrainState<int>(original.State), token);
        }

        var failure = await Record.ExceptionAsync(() => live.ClearStateAsync("cart", grain, original, token));

        await archive.ReadStateAsync("cart", grain, copy, token);
        Assert.Equal((isRefused ? typeof(OrleansException) : null, 10), (failure?.GetType(), copy.State));
    }

    private void UseGrainWithDistinctKeys() => _grain = storages.Host.Services.GetRequiredService<IGrainFactory>()
        .GetGrain<ITwoCartsGrain>($"{Guid.NewGuid()}", typeof(ApartCartsGrain).FullName);

    private async Task AssertRefusedAsync(Func<Task> change)
    {
        var refusal = await Assert.ThrowsAsync<OrleansException>(change);
        Assert.Contains("Give the state another name in", $"{refusal}", StringComparison.Ordinal);
        Assert.Equal(10, await _grain.Read(Live));
    }

    /// <summary>A silo with the storages of <see cref="TwoCartsGrain"/>. Its default storage has a client of its own.</summary>
    public sealed class Storages(Stores stores) : IAsyncLifetime
    {
        private readonly LocalSilos _silos = new();
        private readonly CoordinationClient _remote = new(stores.NewClientOptions(ServerKind.Coordinator));

        public IHost Host { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Host = await LocalSilos.StartAsync(_silos.BuildMember(0, _silos.AddSeed(), after: silo => silo
                .AddCoordinationGrainStorage("live").AddCoordinationGrainStorage("old").AddCoordinationGrainStorage("undeclared")
                .AddCoordinationGrainStorage("apart", static options => options.Prefix = "orleans/apart/")
                .AddCoordinationGrainStorage("remote", options => options.Client = _ => _remote)));

        public async ValueTask DisposeAsync()
        {
            await _silos.DisposeAsync();
            await _remote.DisposeAsync();
        }
    }
}
