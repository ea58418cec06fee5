using Orleans;

namespace Coordination.Orleans.Tests.Features;

/// <summary>A grain that stores the events of a stream.</summary>
[Alias("coordination.tests.IJournalGrain")]
public interface IJournalGrain : IGrainWithStringKey
{
    /// <summary>Subscribes to the stream with the grain's key.</summary>
    [Alias("Subscribe")]
    Task Subscribe();

    /// <summary>Returns the sum of the stored events.</summary>
    [Alias("GetSum")]
    Task<int> GetSum();
}
