using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Leases;

namespace Coordination.Partitioning.Leases;

/// <summary>
/// Registers leases in other partitions, so that keys there can be attached to them. Partition 0 owns all leases. Thread-safe.
/// </summary>
/// <remarks>
/// Partition 0 first records that the other partition may have keys of the lease, so that a revocation reaches it. The other partition
/// rejects a lease that may have been revoked in the meantime, and the registration starts again.
/// </remarks>
internal sealed class SharedLeases(ILocalPartition home)
{
    private const int AttemptsMax = 8;

    /// <summary>Registers a lease in a partition.</summary>
    /// <exception cref="RefusedException">The lease does not exist, or could not be registered.</exception>
    public async Task ShareAsync(long lease, uint partition, IPartitionStore store)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var attached = await home.ExecuteAsync(new LeaseAttachCommand(lease, partition)).ConfigureAwait(false);
            if (attached.Result.Result is not LeaseAttachResult result)
            {
                throw new InvalidOperationException("The state machine attached a lease and did not say which.");
            }

            var shadowed = await store.ApplyAsync(new LeaseShadowCommand(lease, result.Incarnation, result.Token)).ConfigureAwait(false);
            if (shadowed.Error != ApplyError.LeaseSuperseded)
            {
                if (shadowed.Error != ApplyError.None)
                {
                    throw new RefusedException(Refusals.Of(shadowed.Error));
                }

                return;
            }
        }

        throw new RefusedException(Refusals.Overloaded("other leases are revoked faster than this one reaches the partition"));
    }
}
