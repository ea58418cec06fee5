using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.States;

public sealed class TwoCartsGrain(
    [PersistentState("cart", "live")] IPersistentState<Basket> live,
    [PersistentState("cart", "old")] IPersistentState<Basket> sameKey,
    [PersistentState("bill", "old")] IPersistentState<Basket> otherName,
    [PersistentState("cart", "apart")] IPersistentState<Basket> otherPrefix) : Grain, ITwoCartsGrain
{
    private readonly IPersistentState<Basket>[] _states = [live, sameKey, otherName, otherPrefix];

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
}
