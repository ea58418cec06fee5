using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>Says where the partitions are. Every silo has this grain, also one without data.</summary>
[Alias("coordination.IStoreLayoutGrain")]
public interface IStoreLayoutGrain : IGrainWithStringKey
{
    /// <summary>Returns the layout as this silo knows it; null if it knows none.</summary>
    [Alias("Find"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreLayout?> FindAsync();
}
