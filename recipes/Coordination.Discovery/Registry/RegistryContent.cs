using System.Collections.Immutable;

namespace Coordination.Discovery;

/// <summary>The known part of the registry. Services that have not changed are the same objects as before.</summary>
/// <param name="Services">The instances of all services by name and id, with their effective weights.</param>
/// <param name="IsComplete">Whether there are no other services. Otherwise, a service that is not known can exist.</param>
internal readonly record struct RegistryContent(
    ImmutableSortedDictionary<string, ImmutableSortedDictionary<string, ServiceInstance>> Services, bool IsComplete)
{
    /// <summary>Gets the content of a registry that has not been read yet.</summary>
    public static RegistryContent Unknown { get; } = new(
        ImmutableSortedDictionary.Create<string, ImmutableSortedDictionary<string, ServiceInstance>>(StringComparer.Ordinal), false);

    /// <summary>Gets the sites to which services fail over. It stays the same object while nothing changes.</summary>
    public SiteSet Sites { get => field ?? SiteSet.None; init; }
}
