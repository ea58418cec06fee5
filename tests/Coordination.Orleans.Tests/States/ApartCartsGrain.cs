using Orleans.Runtime;

namespace Coordination.Orleans.Tests.States;

/// <summary>Declares only those states of <see cref="TwoCartsGrain"/> that have different keys.</summary>
public sealed class ApartCartsGrain(
    [PersistentState("cart", "live")] IPersistentState<Basket> live,
    [PersistentState("bill", "old")] IPersistentState<Basket> otherName,
    [PersistentState("cart", "apart")] IPersistentState<Basket> otherPrefix,
    [PersistentState("cart", "remote")] IPersistentState<Basket> otherStore)
    : TwoCartsGrain(live, live, otherName, otherPrefix, live, otherStore);
