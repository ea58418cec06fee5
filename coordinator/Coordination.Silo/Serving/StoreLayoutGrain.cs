using Coordination.Silo.Contracts;
using Coordination.Silo.Placement;
using Orleans;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Coordination.Silo.Serving;

/// <summary>Tells callers where the partitions are. A silo that is asked by its address does not pass the question on.</summary>
[Reentrant]
[Immovable]
[PinnedPlacement]
[GrainDirectory(GrainDirectoryName = MemberGrainDirectory.Name)]
[GrainType(StoreGrains.LayoutType)]
internal sealed class StoreLayoutGrain(SiloLayouts layouts) : Grain, IStoreLayoutGrain
{
    /// <inheritdoc/>
    public Task<StoreLayout?> FindAsync() =>
        this.GetPrimaryKeyString() == StoreGrains.NearestKey ? layouts.FindAsync() : Task.FromResult(layouts.FindOwn());
}
