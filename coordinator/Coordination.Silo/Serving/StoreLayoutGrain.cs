using Coordination.Silo.Contracts;
using Coordination.Silo.Placement;
using Orleans;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Coordination.Silo.Serving;

/// <summary>Returns the layout of the store. If the key is a silo address, the grain does not query other silos.</summary>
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
