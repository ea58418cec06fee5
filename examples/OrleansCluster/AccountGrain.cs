namespace OrleansCluster;

/// <summary>If the silo of an account fails, Orleans activates it in a different silo, with its state.</summary>
internal sealed class AccountGrain([PersistentState("account")] IPersistentState<AccountState> account) : Grain, IAccount
{
    public async Task<int> DepositAsync(int amount)
    {
        account.State.Balance += amount;
        await account.WriteStateAsync();
        return account.State.Balance;
    }

    public async Task<int> GetBalanceAsync()
    {
        // After a failed write, the state in memory can be ahead of the stored one.
        await account.ReadStateAsync();
        return account.State.Balance;
    }
}
