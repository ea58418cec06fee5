using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

public class TwoCartsGrain(
    [PersistentState("cart", "live")] IPersistentState<Basket> live,
    [PersistentState("cart", "old")] IPersistentState<Basket> sameKey,
    [PersistentState("bill", "old")] IPersistentState<Basket> otherName,
    [PersistentState("cart", "apart")] IPersistentState<Basket> otherPrefix,
    [PersistentState("cart")] IPersistentState<Basket> sameKeyOtherClient,
    [PersistentState("cart", "remote")] IPersistentState<Basket> otherStore) : Grain, ITwoCartsGrain
{
    private readonly IPersistentState<Basket>[] _states = [live, sameKey, otherName, otherPrefix, sameKeyOtherClient, otherStore];

    public async Task Store(int position, int items)
    {
        var state = _states[position];
        await state.ReadStateAsync();
        state.State = new Basket("", items);
        await (items == 0 ? state.ClearStateAsync() : state.WriteStateAsync());
    }

    public async Task<int> Read(int position)
    {
        await _states[position].ReadStateAsync();
        return _states[position].State.Items;
    }

    public async Task Archive(int position, int items)
    {
        if (!_states[position].RecordExists)
        {
            await Store(position, _states[0].State.Items);
        }

        await Store(0, items);
    }

    public async Task<bool> IsIn(string storage)
    {
        var state = new GrainState<Basket>(new Basket());
        await ServiceProvider.GetRequiredKeyedService<IGrainStorage>(storage)
            .ReadStateAsync("cart", this.GetGrainId(), state, CancellationToken.None);
        return state.RecordExists;
    }

    public Task Deactivate()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
