using System.Collections.Immutable;

namespace Coordination.Recipes;

/// <summary>
/// A restored registration proves nothing until its lease is renewed: the instance can have stopped after the backup, and another service
/// can have its address. So a copy keeps what it knew about the instance, as if the store had lost it, or else lists it as critical.
/// </summary>
internal static class UnconfirmedInstances
{
    /// <summary>Adds the unchanged keys whose lease has become unconfirmed or confirmed.</summary>
    public static PrefixChange AddAffectedKeys(PrefixChange change, ImmutableHashSet<LeaseId> before, ImmutableHashSet<LeaseId> after)
    {
        if (before == after)
        {
            return change;
        }

        var affected = from key in change.Keys.KeyValues
                       where before.Contains(key.Lease) != after.Contains(key.Lease)
                       select new CacheChange(key.Key, key, key);
        return change with { Changes = [.. change.Changes, .. affected.ExceptBy(change.Changes.Select(KeyOf), KeyOf)] };

        static Key KeyOf(CacheChange one) => one.Key;
    }

    /// <summary>Returns a state with instances set, or removed where they are null.</summary>
    /// <param name="known">What the copy knew before the change.</param>
    /// <param name="state">The state to change.</param>
    /// <param name="stored">The instances as the store has them.</param>
    /// <param name="unconfirmed">The unconfirmed leases.</param>
    public static RegistryState Apply(
        RegistryState known, RegistryState state, List<(string Service, string Id, ServiceInstance? Instance)> stored,
        ImmutableHashSet<LeaseId> unconfirmed)
    {
        List<(string Service, string Id)> kept = [];
        state = state.With(unconfirmed.IsEmpty ? stored : stored.ConvertAll(one => (one.Service, one.Id, Choose(one.Instance))));
        return state with { Unconfirmed = unconfirmed, Kept = state.Kept.Union(kept) };

        ServiceInstance? Choose(ServiceInstance? restored)
        {
            if (restored is null || !unconfirmed.Contains(restored.Lease))
            {
                return restored;
            }

            if (known.Services.GetValueOrDefault(restored.Service)?.GetValueOrDefault(restored.Id) is not { IsUnconfirmed: false } last)
            {
                return restored with { Health = InstanceHealth.Critical, Note = ServiceInstance.UnconfirmedNote, LeaderToken = null };
            }

            kept.Add((last.Service, last.Id));

            // An edit after the restore, such as a drain, still counts. A leadership that the backup lacks has ended.
            return restored.Lease == last.Lease && restored.Revision >= last.Revision ? restored
                : restored.LeaderToken == last.LeaderToken ? last
                : last with { LeaderToken = null };
        }
    }
}
