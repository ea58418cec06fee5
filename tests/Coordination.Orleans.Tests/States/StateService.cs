using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

/// <summary>The grain storage of one silo that is not started.</summary>
internal sealed class StateService : IDisposable
{
    private readonly IHost _silo;
    private readonly IGrainStorage _storage;

    /// <param name="stores">The servers.</param>
    /// <param name="kind">The server to use, unless a client is given.</param>
    /// <param name="service">The service id.</param>
    /// <param name="client">The client to use.</param>
    public StateService(Stores stores, ServerKind kind, string service, CoordinationClient? client = null)
        : this(stores.BuildSilo(kind, service, configure: silo => _ = client is null ? null : silo.Services.AddSingleton(client)), service)
    {
    }

    private StateService(IHost silo, string service)
    {
        _silo = silo;
        _storage = _silo.Services.GetRequiredKeyedService<IGrainStorage>("states");
        States = _silo.Services.GetRequiredService<CoordinationClient>()
            .InNamespace($"orleans/{service.Replace("/", "%2F", StringComparison.Ordinal)}/states/");
    }

    /// <summary>Gets the keys of the states.</summary>
    public CoordinationNamespace States { get; }

    public static async Task<StateService> CreateAsync(Stores stores, StoreKind kind, string service) =>
        new(await stores.BuildSiloAsync(kind, service), service);

    public Task UseShardsAsync() => States.KeyValues.PutAsync("%shards", "3", cancellationToken: Stores.Token);

    public async Task<List<string>> ListKeysAsync() =>
    [
        .. (await States.KeyValues.GetRangeAsync(KeyRange.Prefix(""), cancellationToken: Stores.Token)).KeyValues
            .Select(static key => key.Key.ToString()),
    ];

    public async Task<GrainState<Basket>> ReadAsync(string grain)
    {
        var state = new GrainState<Basket>();
        await _storage.ReadStateAsync("state", GrainId.Create("basket", grain), state, Stores.Token);
        return state;
    }

    /// <summary>Writes a state, and returns its new ETag.</summary>
    public async Task<string> WriteAsync(string grain, string name, string? etag = null)
    {
        var state = new GrainState<Basket>(new Basket(name, 1), etag);
        await _storage.WriteStateAsync("state", GrainId.Create("basket", grain), state, Stores.Token);
        return state.ETag!;
    }

    public Task ClearAsync(string grain, string? etag) =>
        _storage.ClearStateAsync("state", GrainId.Create("basket", grain), new GrainState<Basket>(new Basket(), etag), Stores.Token);

    public async Task AssertHasAsync(string grain, string name, string etag)
    {
        var read = await ReadAsync(grain);
        Assert.Equal((name, etag), (read.State!.Name, read.ETag));
    }

    public void Dispose() => _silo.Dispose();
}
