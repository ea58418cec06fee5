using Orleans;

namespace Coordination.Orleans.Tests.States;

/// <summary>A grain with states of the same name in several storages.</summary>
[Alias("coordination.tests.ITwoCartsGrain")]
public interface ITwoCartsGrain : IGrainWithStringKey
{
    /// <summary>Writes the state with this position in the constructor, or clears it if there are no items.</summary>
    [Alias("Store")]
    Task Store(int position, int items);

    [Alias("Read")]
    Task<int> Read(int position);

    /// <summary>Copies the first state to another one unless that exists, and then stores the first one.</summary>
    [Alias("Archive")]
    Task Archive(int position, int items);

    /// <summary>Reads the cart from a storage without a declared state, and returns whether it exists.</summary>
    [Alias("IsIn")]
    Task<bool> IsIn(string storage);

    [Alias("Deactivate")]
    Task Deactivate();
}
