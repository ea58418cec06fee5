using Orleans;
using Orleans.Concurrency;
using Orleans.Transactions.Abstractions;

namespace Coordination.Orleans.Tests.Features;

/// <summary>Keeps its balance in the default storage.</summary>
[Reentrant]
public sealed class AccountGrain([TransactionalState("balance")] ITransactionalState<Balance> balance) : Grain, IAccountGrain
{
    public Task<int> Add(int amount) =>
        balance.PerformUpdate(state => (state.Sum += amount) >= 0 ? state.Sum : throw new InvalidOperationException("overdrawn"));
}
