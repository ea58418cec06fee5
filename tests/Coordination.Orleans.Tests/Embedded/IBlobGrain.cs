using Orleans;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>A grain with a large state.</summary>
[Alias("coordination.tests.IBlobGrain")]
public interface IBlobGrain : IGrainWithStringKey
{
    /// <summary>Stores a random text of about this length.</summary>
    [Alias("Write")]
    Task Write(int length);

    /// <summary>Reads the state from the store, and returns the number of its writes.</summary>
    [Alias("CountWrites")]
    Task<int> CountWrites();
}
