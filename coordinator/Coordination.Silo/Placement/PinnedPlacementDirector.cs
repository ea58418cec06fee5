using Coordination.Silo.Contracts;
using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Coordination.Silo.Serving;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.Runtime.Placement;

namespace Coordination.Silo.Placement;

/// <summary>
/// Finds the silo that a grain's key names. For a replica, that is the member's active silo in this silo's view of the
/// membership. It never falls back to another silo. Thread-safe.
/// </summary>
internal sealed class PinnedPlacementDirector(IClusterMembershipService membership, LocalNode node, IServiceProvider services)
    : IPlacementDirector
{
    /// <inheritdoc/>
    /// <exception cref="MemberAbsentException">The member has no active silo.</exception>
    public async Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var key = target.GrainIdentity.Key.ToString();
        if (target.GrainIdentity.Type.ToString() == StoreGrains.LayoutType)
        {
            return key == StoreGrains.NearestKey
                ? context.LocalSilo
                : FindLatest(silo => silo.SiloAddress.ToParsableString() == key) ?? throw new MemberAbsentException();
        }

        if (!ReplicaAddress.TryParse(key, out var address))
        {
            throw new ArgumentException($"{key} is not the key of a replica.", nameof(target));
        }

        // The layouts need the grain factory, which needs the placement, so they cannot be a parameter of the constructor.
        var found = node.Find() is { NamesSilosById: true }
            ? FindLatest(silo => silo.Name == ReplicaAddress.NameOf(address.Member))
            : await services.GetRequiredService<SiloLayouts>().FindSiloAsync(address.Member);
        return found ?? throw new MemberAbsentException(address.Member);
    }

    /// <summary>An earlier silo of a member stays in the membership until it is declared dead. The later one has replaced it.</summary>
    private SiloAddress? FindLatest(Func<ClusterMember, bool> isWanted) => membership.CurrentSnapshot.Members.Values
        .Where(silo => silo.Status == SiloStatus.Active && isWanted(silo))
        .MaxBy(static silo => silo.SiloAddress.Generation)?.SiloAddress;
}
