using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>Returns the locations of the partitions. Every silo has this grain, including silos without data.</summary>
[Alias("coordination.IStoreLayoutGrain")]
public interface IStoreLayoutGrain : IGrainWithStringKey
{
    /// <summary>Returns the layout as this silo knows it; null if it knows none.</summary>
    [Alias("Find"), ResponseTimeout(StoreGrains.Timeout)]
    Task<StoreLayout?> FindAsync();
}
