using System.Security.Cryptography;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Its state is random, so that the store cannot compress it.</summary>
public sealed class BlobGrain([PersistentState("blob")] IPersistentState<Basket> state) : Grain, IBlobGrain
{
    public Task Write(int length)
    {
        state.State = new Basket(Convert.ToBase64String(RandomNumberGenerator.GetBytes(length / 4 * 3)), state.State.Items + 1);
        return state.WriteStateAsync();
    }

    public async Task<int> CountWrites()
    {
        await state.ReadStateAsync();
        return state.State.Items;
    }
}
