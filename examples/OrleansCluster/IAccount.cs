namespace OrleansCluster;

/// <summary>A bank account.</summary>
public interface IAccount : IGrainWithStringKey
{
    /// <summary>Adds an amount, and returns the balance.</summary>
    Task<int> DepositAsync(int amount);

    /// <summary>Returns the stored balance.</summary>
    Task<int> GetBalanceAsync();
}
