using Orleans;

namespace Coordination.Orleans.Tests.Features;

/// <summary>A grain with a transactional state.</summary>
[Alias("coordination.tests.IAccountGrain")]
public interface IAccountGrain : IGrainWithStringKey
{
    /// <summary>Changes the balance, and returns it. Fails if it would be negative.</summary>
    [Alias("Add"), Transaction(TransactionOption.CreateOrJoin)]
    Task<int> Add(int amount);
}
