using Orleans;
using Orleans.Services;

namespace Coordination.Silo.Serving;

/// <summary>Tells other silos of an application whether this one can use the store. Calls need neither the store nor a directory.</summary>
/// <remarks>Silos of different releases call each other: add methods, never change them.</remarks>
[Alias("coordination.IStoreAccessService")]
public interface IStoreAccessService : IGrainService
{
    /// <summary>Returns whether a majority of the members has responded to this silo's latest probe.</summary>
    [Alias("HasAccess")]
    Task<bool> HasAccessAsync();
}
