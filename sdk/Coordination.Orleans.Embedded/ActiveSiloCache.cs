using System.Diagnostics.CodeAnalysis;
using Orleans.Runtime;
using Orleans.Runtime.GrainDirectory;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// Wraps Orleans' grain directory cache, and hides the entries of stopping silos. Orleans would use them until the silo is declared dead,
/// although the silo already rejects calls. Thread-safe.
/// </summary>
internal sealed class ActiveSiloCache(IGrainDirectoryCache cache, Lazy<IClusterMembershipService> membership)
    : IGrainDirectoryCache, IAsyncDisposable, IDisposable
{
    /// <inheritdoc/>
    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => cache.KeyValues;

    /// <inheritdoc/>
    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        if (cache.LookUp(key, out result, out version) && !IsStopping(result.SiloAddress))
        {
            return true;
        }

        result = null;
        return false;
    }

    /// <inheritdoc/>
    public void AddOrUpdate(GrainAddress value, int version) => cache.AddOrUpdate(value, version);

    /// <inheritdoc/>
    public bool Remove(GrainId key) => cache.Remove(key);

    /// <inheritdoc/>
    public bool Remove(GrainAddress key) => cache.Remove(key);

    /// <inheritdoc/>
    public void Clear() => cache.Clear();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => (cache as IAsyncDisposable)?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => Blocking.Wait(() => DisposeAsync().AsTask());

    private bool IsStopping(SiloAddress? silo) =>
        silo is not null && membership.Value.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.ShuttingDown or SiloStatus.Stopping;
}
