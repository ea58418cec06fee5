namespace Coordination.Recipes;

/// <summary>Finds old instances whose address now belongs to another service. A probe cannot, because that service responds.</summary>
internal static class ReusedAddresses
{
    /// <summary>Returns the kept instances at the ports of new registrations.</summary>
    /// <param name="before">The state before the registrations. Instances that share a port in it can be names of one process.</param>
    /// <param name="after">The state with the registrations.</param>
    /// <param name="registered">The instances that the store has sent.</param>
    public static List<(string Service, string Id)> FindKept(
        RegistryState before, RegistryState after, IEnumerable<ServiceInstance> registered)
    {
        if (after.Kept.IsEmpty)
        {
            return [];
        }

        var claims = (from instance in registered
                      from port in HostPort.AllOf(instance)
                      select (Port: port, Owner: instance)).ToLookup(static claim => claim.Port, static claim => claim.Owner);
        return claims.Count == 0 ? [] : [.. after.Kept.Where(kept => IsClaimed(after.Services[kept.Service][kept.Id]))];

        // A process registers all its names in the same way, so an entry without a lease is no second name of one with a lease.
        bool IsClaimed(ServiceInstance kept) => HostPort.AllOf(kept).Any(port => claims[port].Any(owner => owner.Service != kept.Service
            && (NewPortsOf(owner, before).Contains(port) || (kept.Lease == LeaseId.None && owner.Lease != LeaseId.None))));
    }

    /// <summary>
    /// Returns the kept instances at the ports of another service's current registrations. Each is either a second name of that process,
    /// and will register again, or had stopped before the data loss, while its lease was still running.
    /// </summary>
    public static List<(string Service, string Id)> FindShared(RegistryState state)
    {
        if (state.Kept.IsEmpty)
        {
            return [];
        }

        var owners = (from instance in state.Services.Values.SelectMany(static service => service.Values)
                      where !instance.IsUnconfirmed && !state.Kept.Contains((instance.Service, instance.Id))
                      from port in HostPort.AllOf(instance)
                      select (Port: port, instance.Service)).ToLookup(static owner => owner.Port, static owner => owner.Service);
        return [.. state.Kept.Where(kept => IsShared(state.Services[kept.Service][kept.Id]))];

        bool IsShared(ServiceInstance kept) => HostPort.AllOf(kept).Any(port => owners[port].Any(owner => owner != kept.Service));
    }

    private static IEnumerable<HostPort> NewPortsOf(ServiceInstance instance, RegistryState state) =>
        state.Services.GetValueOrDefault(instance.Service)?.GetValueOrDefault(instance.Id) is { IsUnconfirmed: false } known
            ? HostPort.AllOf(instance).Except(HostPort.AllOf(known))
            : HostPort.AllOf(instance);
}
